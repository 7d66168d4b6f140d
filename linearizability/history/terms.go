package history

import (
	"strconv"

	"github.com/tenet-go/tenet/linearizability/internal/display"
)

// Terms are the source's own names for an operation and its client. They are only
// for display. Many operations share one Terms, so it must not be changed.
type Terms struct {
	// Client is the name or number of the client, or "" if that is the Process.
	Client string
	// Word is the name of the operation, or "" if that is F.
	Word string
}

// maxTerm is the greatest width of a name in a sentence.
const maxTerm = 40

// Word returns what the source calls the operation, safe to print.
func (op *Operation) Word() string {
	if op.Terms == nil || op.Terms.Word == "" {
		return display.Clean(op.F)
	}
	return display.Abbreviate(display.Clean(op.Terms.Word), maxTerm)
}

// Client returns what the source calls the client, safe to print. isName is false
// if that is a number.
func (op *Operation) Client() (client string, isName bool) {
	if op.Terms == nil || op.Terms.Client == "" {
		return strconv.FormatInt(op.Process, 10), false
	}
	_, err := strconv.ParseInt(op.Terms.Client, 10, 64)
	return display.Abbreviate(display.Clean(op.Terms.Client), maxTerm), err != nil
}

// Who names the client in a sentence: "client alice", or "process 3".
func (op *Operation) Who() string {
	client, isName := op.Client()
	if isName {
		return "client " + client
	}
	return "process " + client
}
