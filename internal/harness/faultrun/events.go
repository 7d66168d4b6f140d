package faultrun

import (
	"bytes"
	"io"
	"os"
)

// eventFile has the events of all nodes, in the cluster's directory. Appends are
// ordered, and survive the end of a process.
const eventFile = "events.log"

// appendEvent brackets an event, since a kill may cut a write short.
func appendEvent(file *os.File, text string) {
	if _, err := file.WriteString("<" + text + ">"); err != nil {
		panic(err) // the node's exit fails the run
	}
}

type eventReader struct {
	file *os.File
	rest []byte
}

// next returns the events that are new since the last call.
func (r *eventReader) next() (events []string) {
	more, err := io.ReadAll(r.file)
	if err != nil {
		panic(err)
	}
	r.rest = append(r.rest, more...)
	for {
		event, rest, found := bytes.Cut(r.rest, []byte(">"))
		if !found {
			return events
		}
		events, r.rest = append(events, string(event[bytes.LastIndexByte(event, '<')+1:])), rest
	}
}
