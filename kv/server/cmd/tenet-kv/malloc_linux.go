package main

// With cgo, Pebble takes its block cache and its write buffers from malloc. By default,
// glibc gives each thread an arena of its own, which keeps the most that it has ever
// held. Goroutines move among the threads, so the RSS would rise for hours although the
// cache does not. The settings must precede the first threads, and so cannot be in Go.

/*
#include <stdlib.h>

#ifdef __GLIBC__
#include <malloc.h>

__attribute__((constructor)) static void configure_malloc(void) {
	if (getenv("MALLOC_ARENA_MAX") != NULL) {
		return; // the operator has chosen
	}
	// Pebble allocates only on a cache miss, so threads seldom wait for the arena.
	mallopt(M_ARENA_MAX, 1);
	// Write buffers get mappings of their own, and return to the system when they are
	// freed. Otherwise glibc raises this threshold, and they fragment the arena.
	mallopt(M_MMAP_THRESHOLD, 1 << 20);
}
#endif
*/
import "C"
