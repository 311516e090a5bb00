//go:build !cgo

package grape

// The compiler prints this text in its only error.
const _ int = "Grape needs cgo: install a C compiler, and set CGO_ENABLED=1"
