package shortage

import "fmt"

// Describe returns the problem of a node whose log cannot get more space. remedy is the
// result of Remedy, or "" if the cause is no shortage. full is as in wal.Stats.
func Describe(cause, remedy string, full bool) string {
	switch {
	case remedy == "":
		return "the node will stop soon, because it cannot allocate the next log segment: " + cause
	case full:
		return fmt.Sprintf("the log is full, so the node stores no new writes until you %s: %s", remedy, cause)
	}
	return fmt.Sprintf("the node cannot allocate the next log segment, and may soon refuse writes: %s; %s", cause, remedy)
}

// Refusal returns the error for a write that is refused. why names the nodes and their causes.
func Refusal(why string) error { return fmt.Errorf("%w: %s", ErrLogFull, why) }
