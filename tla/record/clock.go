package record

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Limits of a recording.
const (
	MaxProcesses = 1024    // in a vector clock
	MaxName      = 64      // bytes in the name of a process
	MaxLine      = 1 << 24 // bytes in the line of an event
)

// stamp identifies an event of a process. Event 0 is the start of the
// incarnation.
type stamp struct{ incarnation, event uint64 }

func (s stamp) after(t stamp) bool {
	return s.incarnation > t.incarnation || s.incarnation == t.incarnation && s.event > t.event
}

func (s stamp) append(b []byte, separator byte) []byte {
	return strconv.AppendUint(append(strconv.AppendUint(b, s.incarnation, 10), separator), s.event, 10)
}

func validName(name string) bool {
	return name != "" && len(name) <= MaxName && name[0] != '.' && !strings.ContainsFunc(name, func(c rune) bool {
		return (c < 'a' || c > 'z') && (c < 'A' || c > 'Z') && (c < '0' || c > '9') && c != '-' && c != '_' && c != '.'
	})
}

// Token returns the vector clock, to be passed to Observe in another process.
// It is ASCII text with one entry for each known process, such as
// "a:1:17,b:2:5", and is valid in an HTTP header.
func (r *Recorder) Token() string {
	if r == nil {
		return ""
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	b := r.own.append(append([]byte(r.name), ':'), ':')
	for _, name := range slices.Sorted(maps.Keys(r.clock)) {
		b = r.clock[name].append(append(append(append(b, ','), name...), ':'), ':')
	}
	return string(b)
}

// Observe orders all later events of this recorder after the events that
// preceded the token. The empty token has no effect. A malformed token, or one
// that is evidently from another recording, is an error and has no effect.
func (r *Recorder) Observe(token string) error {
	if r == nil || token == "" {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	newer, processes := map[string]stamp{}, 1+len(r.clock)
	for entry := range strings.SplitSeq(token, ",") {
		name, s, ok := parseEntry(entry)
		if !ok {
			return fmt.Errorf("record: malformed token entry %.100q: expected a result of Token", entry)
		}
		if name == r.name {
			if s.after(r.own) {
				return fmt.Errorf("record: token entry %q names an event that %s has not recorded: it is from another recording", entry, name)
			}
			continue
		}
		known, ok := r.clock[name]
		if !ok {
			processes++
		}
		if processes > MaxProcesses {
			return fmt.Errorf("record: more than %d processes: reuse the name of a process when it restarts", MaxProcesses)
		}
		if s.after(known) && s.after(newer[name]) {
			newer[strings.Clone(name)] = s
		}
	}
	maps.Copy(r.clock, newer)
	maps.Copy(r.unwritten, newer)
	return nil
}

func parseEntry(entry string) (name string, s stamp, ok bool) {
	name, rest, _ := strings.Cut(entry, ":")
	first, second, _ := strings.Cut(rest, ":")
	incarnation, err1 := strconv.ParseUint(first, 10, 31)
	event, err2 := strconv.ParseUint(second, 10, 63)
	return name, stamp{incarnation, event}, validName(name) && err1 == nil && err2 == nil && incarnation > 0
}
