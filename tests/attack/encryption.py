"""Steals, forges and copies the files of encrypted databases, and opens them with wrong keys.

It reads KEYS as docs/formats/encryption.md describes it, without Grape's code.
"""

import contextlib
import ctypes as c
import hashlib
import hmac
import os
import pathlib
import random
import shutil
import struct
import subprocess

import pytest
from attack_support import (IN_MEMORY, NO_BACKGROUND, SHARED, Database, Refused, change_key, checksum,
                            expect, files_below, salvage, status_of)

DIM = 16
TEXT = "canary7Qx"
VECTOR = [1234.5 + i for i in range(DIM)]
CANARIES = [TEXT.encode(), TEXT.lower().encode(), struct.pack("<3f", *VECTOR[:3])]
SOFTHSM = "/usr/lib/softhsm/libsofthsm2.so"


def key_file(folder, name="key"):
    pathlib.Path(folder, name).write_text(os.urandom(32).hex() + "\n", encoding="ascii")
    return f"file:{folder}/{name}".encode()


def points(first, end):
    return [(f"{TEXT}-{n}", VECTOR[:3] + [random.random() for _ in VECTOR[3:]], {TEXT: f"{TEXT} {n}", "n": n})
            for n in range(first, end)]


def fill(db, name="c"):
    """Leaves data in every kind of file."""
    db.ask("create_collection", {"collection_name": name, "vectors": {"size": DIM, "distance": "Euclid"},
                                 "metadata": {TEXT: TEXT}, "change_feed_commits": 10,
                                 "optimizers_config": {"indexing_threshold": 1}})
    db.ask("create_field_index", {"collection_name": name, "field_name": TEXT, "field_schema": "keyword"})
    db.upsert(name, points(0, 10_500))
    db.ask("optimize")
    db.upsert(name, points(10_500, 12_000))
    db.upsert(name, points(12_000, 12_003))


def files_with_canaries(path):
    return {name for name in files_below(path) if os.path.isfile(name)
            and any(canary in pathlib.Path(name).read_bytes() for canary in CANARIES)}


def suffixes(names):
    return {os.path.splitext(name)[1] for name in names}


def decrypt(key, nonce, tag, context, data):
    """AES-256-GCM. Returns None if the tag is wrong."""
    crypto = c.CDLL("libcrypto.so.3")
    crypto.EVP_CIPHER_CTX_new.restype = crypto.EVP_aes_256_gcm.restype = c.c_void_p
    gcm, out, size = c.c_void_p(crypto.EVP_CIPHER_CTX_new()), c.create_string_buffer(len(data)), c.c_int()
    crypto.EVP_DecryptInit_ex(gcm, c.c_void_p(crypto.EVP_aes_256_gcm()), None, key, nonce)
    crypto.EVP_DecryptUpdate(gcm, None, c.byref(size), context, len(context))
    crypto.EVP_DecryptUpdate(gcm, out, c.byref(size), data, len(data))
    crypto.EVP_CIPHER_CTX_ctrl(gcm, 0x11, 16, tag)
    return out.raw if crypto.EVP_DecryptFinal_ex(gcm, None, c.byref(size)) == 1 else None


def read_keys(path, master_of_salt):
    """Returns the key of the store, and the keys of the collections by number."""
    copy = pathlib.Path(path, "KEYS").read_bytes()
    size = struct.unpack_from("<I", copy, 12)[0]
    keys = decrypt(master_of_salt(copy[16:48]), copy[48:60], copy[60:76], copy[:48], copy[76:76 + size])
    return keys[:32], dict(struct.iter_unpack("<I32s", keys[32:]))


@pytest.mark.extra
def no_file_contains_a_canary(folder):
    plain = Database(folder + "/plain", NO_BACKGROUND)
    fill(plain)
    assert suffixes(files_with_canaries(folder + "/plain")) >= {".vec", ".row", ".fld", ".vlog", ".log"}
    secret, key = folder + "/secret", key_file(folder)
    os.mkdir(secret)
    plain.backup(secret + "/of_plain", key)
    db = Database(secret + "/db", NO_BACKGROUND, key=key)
    fill(db)
    db.backup(secret + "/backup")
    shutil.copytree(secret + "/db", secret + "/killed")
    salvage(secret + "/killed", secret + "/salvaged", key)
    assert suffixes(files_below(secret)) >= {".vec", ".row", ".fld", ".graph", ".vlog", ".log", ".ldb"}
    assert not files_with_canaries(secret)
    db.close()
    assert not files_with_canaries(secret)
    for name in os.listdir(secret):
        copy = Database(f"{secret}/{name}", key=key)
        assert copy.count("c") == 12_003 and not copy.ask("verify")["problems"], name
        assert copy.search("c", VECTOR, with_payload=True)[0]["payload"][TEXT].startswith(TEXT)
        copy.close()


def a_wrong_key_is_refused_and_changes_nothing(folder):
    path, key = folder + "/db", key_file(folder)
    Database(path, key=key).close()
    Database(folder + "/plain").close()
    pathlib.Path(folder, "short").write_text("abc", encoding="ascii")
    before = {name: pathlib.Path(name).read_bytes() for name in files_below(folder)}
    for wrong in (None, key_file(folder, "other"), b"passphrase:hunter2", b"file:/missing",
                  f"file:{folder}/short".encode(), f"file:{folder}".encode()):
        expect(wrong, "KEY", lambda: Database(path, key=wrong))
        expect(wrong, "KEY", lambda: salvage(path, folder + "/copy", wrong))
        expect(wrong, "KEY", lambda: change_key(path, wrong, key))
    for malformed in (b"", b"hunter2", b"passphrase:", b"hunter2:x", b"pkcs11:hunter2", b"pkcs11:token=%4"):
        try:
            Database(path, key=malformed)
            raise AssertionError(malformed)
        except Refused as refused:
            assert refused.name == "INVALID" and "hunter2" not in refused.message, refused
    expect("not encrypted", "KEY", lambda: Database(folder + "/plain", key=key))
    expect("not encrypted", "KEY", lambda: change_key(folder + "/plain", None, key))
    expect("in memory", "INVALID", lambda: Database(None, IN_MEMORY, key=key))
    assert all(pathlib.Path(name).read_bytes() == data for name, data in before.items())


def a_shared_database_needs_the_key_too(folder):
    path, key = folder + "/db", key_file(folder)
    owner = Database(path, SHARED, key=key)
    for wrong in (None, key_file(folder, "other")):
        expect(wrong, "KEY", lambda: Database(path, SHARED, key=wrong))
    other = Database(path, SHARED, key=key)
    other.create("c", 2)
    owner.close()
    assert other.count("c") == 0


def a_new_key_rewrites_one_file(folder):
    path, old, new = folder + "/db", key_file(folder), "passphrase:grüne Äpfel".encode()
    db = Database(path, key=old)
    db.create("c", DIM)
    db.upsert("c", points(0, 2000))
    expect("open", "BUSY", lambda: change_key(path, old, new))
    db.close()
    before = {name: pathlib.Path(name).read_bytes() for name in files_below(path)}
    change_key(path, old, new)
    assert [name for name in files_below(path) if pathlib.Path(name).read_bytes() != before[name]] == [path + "/KEYS"]
    assert read_keys(path, lambda salt: hashlib.scrypt(new[11:], salt=salt, n=1 << 15, r=8, p=3, dklen=32,
                                                       maxmem=1 << 26))[1].keys() == {1}
    expect("old key", "KEY", lambda: Database(path, key=old))
    assert Database(path, key=new).count("c") == 2000


def a_new_key_keeps_the_owner_of_the_file(folder):
    path, key = folder + "/db", key_file(folder)
    Database(path, key=key).close()
    keys = pathlib.Path(path, "KEYS")
    assert keys.stat().st_mode & 0o777 == 0o600
    with contextlib.suppress(OSError):  # only root can do this
        os.chown(keys, 1234, 5678)
    keys.chmod(0o640)
    before = keys.stat()
    change_key(path, key, key)
    after = keys.stat()
    assert (after.st_uid, after.st_gid, after.st_mode) == (before.st_uid, before.st_gid, before.st_mode)


def deleting_a_collection_destroys_its_key(folder):
    path, key = folder + "/db", key_file(folder)
    user_key = bytes.fromhex(pathlib.Path(folder, "key").read_text(encoding="ascii"))

    def collection_keys(of=path):
        return read_keys(of, lambda salt: hmac.digest(user_key, salt, "sha256"))[1]

    db = Database(path, NO_BACKGROUND, key=key)
    for name in "ab":
        db.create(name, DIM)
        db.upsert(name, points(0, 2000))
    before = collection_keys()
    with open(path + "/KEYS", "rb") as old_file:
        db.ask("delete_collection", {"collection_name": "a"})
        assert not any(old_file.read())
    assert collection_keys() == {2: before[2]} and before[1] != before[2]

    # A thief with the user's key can decrypt the store's log, which still has the points of `a`.
    store_key = read_keys(path, lambda salt: hmac.digest(user_key, salt, "sha256"))[0]
    name = next(name for name in files_below(path) if name.endswith(".log"))
    log, at, plain = pathlib.Path(name).read_bytes(), 64, b""
    log_key = hmac.digest(store_key, b"store" + struct.pack("<QQ", 3, int(pathlib.Path(name).stem)), "sha256")
    while log[at:at + 4] == b"GRFR":
        size = struct.unpack_from("<I", log, at + 8)[0]
        plain += decrypt(log_key, log[at + 40:at + 52], log[at + 56:at + 72], log[at:at + 40],
                         log[at + 80:at + 80 + size])
        at += (80 + size + 15) // 16 * 16
    assert f"{TEXT}-7".encode() in plain and f"{TEXT} 7".encode() not in plain, "ids, but no payloads"

    shutil.copytree(path, folder + "/killed")
    killed = Database(folder + "/killed", key=key)
    killed.ask("optimize")
    assert killed.count("b") == 2000 and not killed.ask("verify")["problems"]


def forged_checksums_do_not_help(folder):
    path, key = folder + "/db", key_file(folder)
    db = Database(path, key=key)
    db.create("c", DIM)
    db.upsert("c", points(0, 500))
    db.close()
    database_id = struct.unpack_from("<Q", pathlib.Path(path, "GRAPE").read_bytes(), 16)[0]
    table = pathlib.Path(next(name for name in files_below(path) if name.endswith(".ldb")))
    original = table.read_bytes()
    for position in (24, 30, 45, 64, 4095):  # key id, nonce, tag, payload
        page = bytearray(original[:4096])
        page[position] ^= 1
        page[56:64] = struct.pack("<Q", checksum(page[64:], checksum(page[:56], database_id)))
        table.write_bytes(page + original[4096:])
        assert "authentication failed" in " ".join(salvage(path, None, key)["problems"]), position
        expect(position, "CORRUPT", lambda: Database(path, key=key))


def a_damaged_page_affects_only_its_vectors(folder):
    path, key = folder + "/db", key_file(folder)
    db = Database(path, key=key)
    db.create("c", 1024)
    db.upsert("c", [(n, [n] * 1024, {}) for n in range(400)])
    db.close()
    vectors = next(pathlib.Path(path, "files").glob("*.vec"))
    data = bytearray(vectors.read_bytes())
    data[len(data) // 2] ^= 1
    vectors.write_bytes(data)
    db = Database(path, key=key)
    statuses = [status_of(lambda: db.ask("get_points", {"collection_name": "c", "ids": [n], "with_vector": True}))
                for n in range(400)]
    assert set(statuses) == {"OK", "CORRUPT"} and statuses.count("CORRUPT") <= 2


def one_copy_of_the_keys_is_enough(folder):
    path, key = folder + "/db", key_file(folder)
    Database(path, key=key).close()
    keys = pathlib.Path(path, "KEYS")
    for damaged in (0, 4096):
        data = bytearray(keys.read_bytes())
        data[damaged:damaged + 4096] = bytes(4096)
        keys.write_bytes(data)
        db = Database(path, key=key)
        assert "KEYS" in db.ask("verify")["problems"][0]
        db.close()
        change_key(path, key, key)
    keys.write_bytes(bytes(8192))
    expect("both copies", "CORRUPT", lambda: Database(path, key=key))


def a_collection_without_its_key_keeps_its_data(folder):
    path, key = folder + "/killed", key_file(folder)
    db = Database(folder + "/db", NO_BACKGROUND, key=key)
    db.create("a", DIM)
    older = pathlib.Path(folder, "db/KEYS").read_bytes()
    db.create("b", DIM)
    for name in "ab":
        db.upsert(name, points(0, 2000))
    shutil.copytree(folder + "/db", path)
    pathlib.Path(path, "KEYS").write_bytes(older)
    db = Database(path, key=key)
    expect("read", "CORRUPT", lambda: db.count("b"))
    expect("write", "CORRUPT", lambda: db.upsert("b", points(0, 1)))
    db.ask("optimize")
    db.close()
    shutil.copy(folder + "/db/KEYS", path)
    db = Database(path, key=key)
    assert db.count("a") == db.count("b") == 2000


@pytest.mark.extra
def a_token_keeps_the_key(folder):
    pathlib.Path(folder, "softhsm.conf").write_text(f"directories.tokendir = {folder}\n", encoding="ascii")
    os.environ["SOFTHSM2_CONF"] = folder + "/softhsm.conf"
    pathlib.Path(folder, "pin").write_text("12 34\n", encoding="ascii")
    commands = [["--init-token", "--free", "--label", "my token", "--so-pin", "5678"]]
    for number, label in enumerate(("main", "other")):
        pathlib.Path(folder, label).write_text(os.urandom(16).hex(), encoding="ascii")  # it is read as a line
        commands.append(["--import", f"{folder}/{label}", "--aes", "--token", "my token", "--label", label,
                         "--id", f"0{number}"])
    for command in commands:
        subprocess.run(["softhsm2-util", *command, "--pin", "12 34"], check=True, capture_output=True)

    def uri(token="my%20token", label="main", pin="pin-value=12%2034", module=SOFTHSM):
        return f"pkcs11:token={token};object={label}?module-path={module}&{pin}".encode()

    path = folder + "/db"
    db = Database(path, key=uri())
    db.create("c", 2)
    db.close()
    for wrong in (uri(token="x"), uri(label="x"), uri(label="other"), uri(pin="pin-value=0000"),
                  uri(pin=""), uri(module="/missing.so"), uri(module="libm.so.6")):
        expect(wrong, "KEY", lambda: Database(path, key=wrong))
    standard = f"pkcs11:model=SoftHSM%20v2;token=my%20token;id=%00;type=secret-key?module-path={SOFTHSM}".encode()
    standard += b"&pin-value=12%2034"
    Database(path, key=standard).close()
    for other in (standard.replace(b"%00", b"%01"), standard.replace(b"model", b"serial")):
        expect(other, "KEY", lambda other=other: Database(path, key=other))
    # The application uses the module too, so Grape must leave it initialised.
    module = c.CDLL(SOFTHSM)
    assert module.C_Initialize(None) == 0
    assert Database(path, key=uri(pin=f"pin-source=file:{folder}/pin")).count("c") == 0
    assert module.C_Finalize(None) == 0
