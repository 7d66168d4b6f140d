package processes

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
)

// lists is the application: lists of numbers, by number. A list shows what a
// counter would hide: which element was lost, or was appended twice.
type lists struct{ elements map[int64][]int64 }

func newLists() *lists { return &lists{map[int64][]int64{}} }

// appendTo is the command that appends an element to a list.
func appendTo(list, element int64) string { return fmt.Sprintf("append %d %d", list, element) }

// dropBefore is the command that removes the lists with smaller numbers.
func dropBefore(list int64) string { return fmt.Sprintf("drop %d 0", list) }

// Apply executes a command.
func (l *lists) Apply(_ uint64, command string) string {
	var what string
	var list, element int64
	if _, err := fmt.Sscan(command, &what, &list, &element); err != nil {
		return err.Error()
	}
	switch what {
	case "append":
		l.elements[list] = append(l.elements[list], element)
	case "drop":
		for n := range l.elements {
			if n < list {
				delete(l.elements, n)
			}
		}
	default:
		return "unknown command"
	}
	return ""
}

// Query returns a list as JSON.
func (l *lists) Query(question string) string {
	var list int64
	if _, err := fmt.Sscan(question, &list); err != nil {
		return err.Error()
	}
	b, err := json.Marshal(l.elements[list])
	if err != nil {
		panic(err) // numbers can be written
	}
	return string(b)
}

// Snapshot returns the state as JSON.
func (l *lists) Snapshot() io.WriterTo {
	b, err := json.Marshal(l.elements)
	if err != nil {
		panic(err) // numbers can be written
	}
	return strings.NewReader(string(b))
}

// Restore replaces the state by a snapshot.
func (l *lists) Restore(r io.Reader) error {
	l.elements = map[int64][]int64{}
	return json.NewDecoder(r).Decode(&l.elements)
}
