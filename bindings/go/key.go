package grape

// #include <stdlib.h>
import "C"

import (
	"fmt"
	"io"
	"strings"
)

// Key is an encryption key: "passphrase:TEXT", "file:PATH" or "pkcs11:...". docs/encryption.md explains
// these forms. The empty string means no key. The packages fmt, log/slog and encoding/json write a
// placeholder instead of a key, so that options can be logged.
type Key string

const hiddenKey = "(hidden)"

// Format writes a placeholder.
func (Key) Format(out fmt.State, _ rune) { _, _ = io.WriteString(out, hiddenKey) }

// MarshalText returns a placeholder.
func (Key) MarshalText() ([]byte, error) { return []byte(hiddenKey), nil }

// native returns a copy that the caller must free, or nil if there is no key. It does not use checkText,
// whose error contains the text.
func (k Key) native() (*C.char, error) {
	if k == "" {
		return nil, nil
	}
	if strings.Contains(string(k), "\x00") {
		return nil, &Error{Status: ErrInvalid, Message: "key: contains a zero byte"}
	}
	return C.CString(string(k)), nil
}
