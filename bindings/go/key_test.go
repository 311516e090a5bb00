// Tests encryption keys.

package grape_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"testing"

	grape "github.com/grapedb/grape/bindings/go"
)

func TestEncryptionAndHealth(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"a", "b"} {
		check(t, os.WriteFile(name+".key", bytes.Repeat([]byte(name), 64), 0o600))
	}
	refuses := func(path string, other string) {
		t.Helper()
		for i, key := range []grape.Key{{}, grape.NewKey(other)} {
			if _, err := grape.Open(path, grape.Options{Key: key}); !errors.Is(err, grape.ErrKey) {
				t.Errorf("%s with key %d: got %v", path, i, err)
			}
		}
	}
	db := must[*grape.Database](t)(grape.Open("words", grape.Options{Key: grape.NewKey("file:a.key")}))
	defer db.Close()
	words(t, db, 10)
	refuses("words", "file:b.key") // The database is shared.
	check(t, db.Backup(ctx, "copy", grape.BackupOptions{Key: grape.NewKey("file:b.key")}))
	refuses("copy", "file:a.key")
	copied := must[*grape.Database](t)(grape.Open("copy", grape.Options{Key: grape.NewKey("file:b.key"), WarmUp: true}))
	defer copied.Close()
	if !must[bool](t)(copied.CollectionExists(ctx, "words")) {
		t.Error("the copy has no collection")
	}
	health := must[grape.Health](t)(db.Health(ctx))
	if health.State != "ready" || health.Checks["store"].Level != "healthy" || health.Latencies["write"].Calls == 0 {
		t.Errorf("got %+v", health)
	}
}

func TestEmptyKey(t *testing.T) {
	t.Chdir(t.TempDir())
	_, err := grape.Open("words", grape.Options{Key: grape.NewKey("")})
	checkInvalid(t, err, "key: must not be empty")
	err = open(t).Backup(ctx, "copy", grape.BackupOptions{Key: grape.NewKey("")})
	checkInvalid(t, err, "key: must not be empty")
	if files := must[[]os.DirEntry](t)(os.ReadDir(".")); len(files) != 0 {
		t.Errorf("got %v", files)
	}
}

func TestKeysAreHidden(t *testing.T) {
	options := grape.Options{Key: grape.NewKey("passphrase:secret\x00")}
	_, err := grape.Open(":memory:", options)
	checkInvalid(t, err, "key")
	var log bytes.Buffer
	fmt.Fprintf(&log, "%v %+v %#v %v", options, options, options, err)
	slog.New(slog.NewJSONHandler(&log, nil)).Info("open", "options", options, "key", options.Key)
	if strings.Contains(log.String(), "secret") {
		t.Errorf("got %s", &log)
	}
}
