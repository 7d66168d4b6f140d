package logmodel

import "fmt"

// The names of the properties of what the clients of a Script are told.
const (
	// AnswersAreTrue says that a command is committed as often as its client was
	// told, and that no attempt is both applied and not.
	AnswersAreTrue = "answers are true"
	// ReadSafety says that a read sees everything that was committed before it was
	// asked, and nothing that is not committed.
	ReadSafety = "read safety"
)

// AreTrue returns what is wrong with what the clients were told of their
// commands. times says how often a command is in the log.
func (a *Asked) AreTrue(times func(data string) int) error {
	for c, attempts := range a.Clients {
		applied, never := 0, 0
		for i, told := range attempts {
			if told&ToldApplied != 0 {
				applied++
			}
			if told&ToldNotApplied != 0 {
				never++
			}
			if told&^ToldUnknown == ToldApplied|ToldNotApplied {
				return fmt.Errorf("attempt %d of command %d was reported both as applied and as not applied", i+1, c+1)
			}
		}
		n := times(Data(c + 1))
		for _, data := range a.script.Before {
			if data == Data(c+1) {
				n--
			}
		}
		if n < applied || n > len(attempts)-never {
			return fmt.Errorf("command %d is committed %d times: %d of %d attempts were reported as applied, and %d as not applied", c+1, n, applied, len(attempts), never)
		}
	}
	return nil
}

// AreFresh returns what is wrong with the answers to reads, if the log is
// committed up to an index.
func (a *Asked) AreFresh(committed uint64) error {
	for r, read := range a.Reads {
		if len(read.Answers) == 0 {
			continue
		}
		if least := read.Answers[0]; least < read.From {
			return fmt.Errorf("read %d got the read index %d, but %d entries were committed when it began", r+1, least, read.From)
		}
		if most := read.Answers[len(read.Answers)-1]; most > committed {
			return fmt.Errorf("read %d got the read index %d, which is not committed", r+1, most)
		}
	}
	return nil
}
