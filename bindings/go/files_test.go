// Tests that grape.h and README.md are up to date.

package grape_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestHeaderIsTheOneOfTheLibrary(t *testing.T) {
	original, err := os.ReadFile("../../capi/include/grape/grape.h")
	if err != nil {
		t.Skip("the header to compare with is only in the repository of the library")
	}
	if string(original) != string(must[[]byte](t)(os.ReadFile("grape.h"))) {
		t.Error("grape.h differs from capi/include/grape/grape.h; copy it")
	}
}

// The first program of README.md runs alone, and with the other examples at its end.
func TestReadme(t *testing.T) {
	readme := string(must[[]byte](t)(os.ReadFile("README.md")))
	blocks := regexp.MustCompile("(?s)```(go|text)\n(.*?)```").FindAllStringSubmatch(readme, -1)
	program, expected := blocks[0][2], blocks[1][2]
	runProgram(t, program, expected)
	program = strings.TrimSuffix(program, "}\n")
	for _, block := range blocks[2:] {
		if block[1] == "go" {
			program += "{\n" + block[2] + "}\n"
		} else {
			expected += block[2]
		}
	}
	runProgram(t, program+"}\n", expected)
}

func runProgram(t *testing.T, program, expected string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "main.go")
	check(t, os.WriteFile(path, []byte(program), 0o600))
	if output, err := exec.Command("go", "build", "-o", path+".exe", path).CombinedOutput(); err != nil {
		t.Fatalf("%s", output)
	}
	command := exec.Command(path + ".exe")
	command.Dir = t.TempDir()
	if output := string(must[[]byte](t)(command.CombinedOutput())); output != expected {
		t.Errorf("got %s instead of %s", output, expected)
	}
}
