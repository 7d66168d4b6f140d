// Package format reads and writes history files, for applications that check
// them.
//
//	h, info, err := format.Open(ctx, "history.edn", format.Options{})
//
// [Open] reads a file or a run directory, [OpenAll] merges several files,
// [Read] reads a stream, and [NewReader] returns events one at a time.
// [Formats] lists the formats. They are detected from the content; the file
// name only breaks ties. Input may be compressed with gzip, and encoded in
// UTF-8 or UTF-16. Memory use depends on the number of operations, not on the
// size of the file.
//
// Input that cannot be read unambiguously is an error of type *history.Error,
// with the file and line. This includes a misnamed field, and times that
// contradict the order of the events. [Info.Notes] reports unknown fields and
// skipped lines, and History.Ignored counts the events of non-client processes.
// Only comments are skipped without notice.
//
// A [Mapping] says what the fields and words of an input mean, and [Draft]
// proposes one. Reading ignores the fields that have no role. After a check,
// call [Review], which returns an error if one of them could change the verdict.
package format
