package grape

// How the C library is linked; README.md describes the build tags.
//
// With grape_archive, libgrape.a comes before the flags of pkg-config. Their -lgrape then finds
// libgrape.so, which has nothing left to provide, so --as-needed leaves it out.

/*
#cgo grape_static LDFLAGS: -static
#cgo grape_archive LDFLAGS: -Wl,--push-state -Wl,-Bstatic -lgrape -Wl,--pop-state -Wl,--as-needed

#cgo !nopkgconfig,!grape_static,!grape_archive pkg-config: grape
#cgo !nopkgconfig,grape_static !nopkgconfig,grape_archive pkg-config: --static grape

#cgo nopkgconfig LDFLAGS: -lgrape
#cgo nopkgconfig,grape_static nopkgconfig,grape_archive LDFLAGS: -lstdc++ -lm -ldl -lpthread
*/
import "C"
