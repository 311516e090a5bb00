// Tests decoded payloads, and the message of a build without cgo.

package grape_test

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	grape "github.com/grapedb/grape/bindings/go"
)

func TestTypedPayloads(t *testing.T) {
	type word struct{ Rank int }
	points := []grape.Point{{ID: grape.ID(1), Payload: `{"rank": 7}`}, {ID: grape.ID(2)}}
	typed, err := grape.As[word](points, nil)
	check(t, err)
	if len(typed) != 2 || typed[0].Payload.Rank != 7 || typed[1].Payload.Rank != 0 || typed[1].ID != grape.ID(2) {
		t.Errorf("got %v", typed)
	}
	if _, err := grape.As[word](nil, grape.ErrInvalid); !errors.Is(err, grape.ErrInvalid) {
		t.Errorf("got %v instead of the error of the call", err)
	}
	points[1].Payload = `{"rank": "high"}`
	if _, err := grape.As[word](points, nil); err == nil || !strings.Contains(err.Error(), "payload of point 2: ") {
		t.Errorf("got %v", err)
	}
}

func TestABuildWithoutCgoNamesTheCause(t *testing.T) {
	command := exec.Command("go", "build", ".")
	command.Env = append(os.Environ(), "CGO_ENABLED=0")
	output, err := command.CombinedOutput()
	if text := string(output); err == nil || !strings.Contains(text, "CGO_ENABLED=1") || strings.Count(text, ".go:") != 1 {
		t.Errorf("got %s", text)
	}
}
