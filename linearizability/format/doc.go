// Package format reads and writes history files, for applications that check
// them.
//
//	h, info, err := format.Open(ctx, "history.edn", format.Options{})
//
// [Open] reads a file or a run directory, [OpenAll] merges several files,
// [Read] reads a stream, and [NewReader] returns events one at a time.
// [Formats] lists the formats. They are detected from the content; the file
// name only breaks ties. Input may be compressed with gzip, and encoded in
// UTF-8, or in UTF-16 with a byte order mark. Memory use depends on the number of
// operations, not on the size of the file.
//
// Input that cannot be read unambiguously is an error of type *history.Error,
// with the file and line. This includes a field or a word that is in none of the
// reader's lists, and times that contradict the order of the events. [Info.Notes]
// reports ignored fields and skipped lines, and History.Ignored counts the events of
// non-client processes.
// Only comments are skipped without notice.
//
// A [Mapping] says what the fields and words of an input mean, and [Draft]
// proposes one for an input that was refused.
//
// # For contributors: adding a format
//
//  1. Name it in format.go, with a sample line.
//  2. Detect it by content in detect.go. If a file could match two formats,
//     document which wins.
//  3. Read it as a stream of history.Event with line numbers, and register the
//     reader in read.go. history.Builder pairs the events and rejects malformed
//     histories.
//  4. If "tenet history convert" should produce it, add a writer to write.go.
//  5. Add a fuzz target, and a table of good and bad inputs with the line and
//     text of each error.
package format
