// Package blob stores large data such as snapshots in files, for protocol
// authors; it is part of the runtime in package host. Blobs are streamed, and
// never held in memory as a whole.
//
// A blob is created locally with [Store.Create], or received in parts with
// [Store.WritePart]. Its file gets its final name only when all bytes are
// durable, so a partial blob is never mistaken for a complete one. The handle
// is a hash of the content. It is verified when a blob is received, and when it
// is read sequentially to the end.
package blob
