package grape

// #include <stdlib.h>
import "C"

import (
	"fmt"
	"io"
	"strings"
)

// Key is an encryption key; see [NewKey]. The zero value means no key. The packages fmt, log/slog and
// encoding/json write a placeholder instead of a key, so that options can be logged.
type Key struct{ text *string }

// NewKey returns the key "passphrase:TEXT", "file:PATH" or "pkcs11:...". docs/encryption.md explains
// these forms. [Open] and [Database.Backup] refuse an empty text, such as that of an unset environment
// variable, with [ErrInvalid].
func NewKey(text string) Key { return Key{&text} }

const hiddenKey = "(hidden)"

// Format writes a placeholder.
func (Key) Format(out fmt.State, _ rune) { _, _ = io.WriteString(out, hiddenKey) }

// MarshalText returns a placeholder.
func (Key) MarshalText() ([]byte, error) { return []byte(hiddenKey), nil }

// native returns a copy that the caller must free, or nil if there is no key. It does not use checkText,
// whose error contains the text.
func (k Key) native() (*C.char, error) {
	if k.text == nil {
		return nil, nil
	}
	if strings.Contains(*k.text, "\x00") {
		return nil, &Error{Status: ErrInvalid, Message: "key: contains a zero byte"}
	}
	return C.CString(*k.text), nil
}
