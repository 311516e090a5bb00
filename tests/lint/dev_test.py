"""Tests of ./dev: what it installs, its warnings and caches, and check-release."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]


def run(*command, **options):
    return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False, **options)


def in_dev(script, folder, **variables):
    """Runs a script with the functions of ./dev, as if `folder` were the checkout."""
    sources = "".join(f"source '{ROOT}/tools/dev/{name}.sh'; " for name in ("common", "packages", "build"))
    kept = {name: value for name, value in os.environ.items() if not name.startswith(("GRAPE_", "CCACHE_"))}
    return run("bash", "-euo", "pipefail", "-c", f"ROOT=$PWD; {sources}{script}", cwd=folder, env=kept | variables)


@pytest.fixture
def without_apt(tmp_path):
    for name in ("bash", "cat", "dirname", "getconf", "c++", "pkg-config"):
        (tmp_path / name).symlink_to(shutil.which(name))
    return {"PATH": str(tmp_path), "HOME": str(tmp_path), "PKG_CONFIG_LIBDIR": str(tmp_path)}


def test_help_needs_no_gnu_tools(without_apt):
    assert "check-release" in run(ROOT / "dev", "help", env=without_apt).stdout


def test_a_system_without_apt_learns_all_that_it_lacks_and_nothing_else(without_apt):
    demo, serve = (run(ROOT / "dev", verb, env=without_apt) for verb in ("demo", "serve"))
    assert demo.returncode == serve.returncode == 1
    assert [line.split()[2] for line in demo.stdout.splitlines()[1:]] == ["python3"]
    assert "the library libuv" in serve.stdout and "the program protoc" in serve.stdout


@pytest.mark.parametrize(("entry", "is_missing"), [
    ("bash", False), ("no-such", True), ("bash (>= 4.4)", False), ("bash (>= 99)", True), ("bash:s390x", True),
    ("bash (>= 99) | dpkg", False), ("no-such | bash (>= 99)", True)])
def test_alternatives_and_versions_of_packages(tmp_path, entry, is_missing):
    if not shutil.which("dpkg"):
        pytest.skip("no dpkg")
    assert in_dev(f"missing_packages dpkg '{entry}'", tmp_path).stdout.splitlines() == [entry] * is_missing


def test_checkouts_share_the_cache_which_hides_no_warning(tmp_path):
    if not shutil.which("ccache"):
        pytest.skip("no ccache")
    flags = (ROOT / "meson.build").read_text().partition("is_32_bit =")[0]

    def build(name, **variables):
        (tmp_path / name).mkdir()
        (tmp_path / name / "meson.build").write_text(flags + "static_library('a', 'a.cc')")
        (tmp_path / name / "a.cc").write_text("const char* f() { int unused; return __FILE__; }")
        return in_dev("need_wraps() { :; }; configure a gcc; ccache -z; build a; ccache --print-stats", tmp_path / name,
                      CCACHE_DIR=str(tmp_path / "cache"), **variables)

    assert "\ncache_miss\t1\n" in build("first", CI="true").stdout
    assert "\ncache_miss\t0\n" in build("second").stdout
    strict = build("third", GRAPE_WERROR="1")
    assert strict.returncode == 1 and "unused-variable" in strict.stdout


class Release:
    """A repository with three parts. Each notes that it ran, and then runs the script with its name."""

    def __init__(self, folder):
        self.folder, self.clone = folder, folder / "clone"
        run("git", "init", self.clone)
        (folder / "part").write_text("echo $1 >>../ran; . ../$1")
        self.first = self.commit()

    def commit(self):
        run("git", "-c", "user.name=a", "-c", "user.email=a@localhost", "-c", "commit.gpgsign=false", "commit",
            "--allow-empty", "-m", "a", cwd=self.clone)
        return run("git", "rev-parse", "HEAD", cwd=self.clone).stdout[:10]

    def check(self, *arguments, **scripts):
        """Returns whether the command succeeded, and the parts that ran."""
        for name in ("ran", "a", "b", "c"):
            (self.folder / name).write_text(scripts.get(name, ""))
        done = run(sys.executable, ROOT / "tools/dev/check_release.py", "--records", "../records", *arguments,
                   input="a sh ../part a\ngroup/b sh ../part b\ngroup/c sh ../part c\n", cwd=self.clone)
        self.output = " ".join(done.stdout.split())
        return done.returncode == 0, "".join((self.folder / "ran").read_text().split())


def test_check_release_continues_after_a_kill_and_a_failure(tmp_path):
    release = Release(tmp_path)
    assert release.check(b="kill -9 $PPID") == (False, "ab")
    assert release.check(b="echo broken; false") == (False, "bc")
    assert "| broken" in release.output and "group/b FAILED never" in release.output
    assert release.check() == (True, "b")
    assert release.check() == (True, "")
    assert release.check("--again", "a", a="false") == (False, "a")
    assert release.check() == (True, "a")


def test_check_release_takes_names_and_groups(tmp_path):
    release = Release(tmp_path)
    assert release.check("a", "grou") == (False, "")
    assert release.check("group/c", "group") == (True, "cb")


def test_a_pass_counts_only_for_its_sources(tmp_path):
    release = Release(tmp_path)
    release.check("a")
    release.commit()
    assert release.check("--status") == (True, "")
    assert f"a not run {release.first}," in release.output
    assert release.check("a", a="echo 1 >new") == (False, "a")
    assert release.check("a") == (True, "a")
    (release.clone / "new").write_text("2")
    assert release.check("a") == (True, "a")
