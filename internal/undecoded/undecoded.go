// Package undecoded has the result that replicated.Typed.Apply returns for a command that
// it cannot decode.
//
// That result carries the decoder's complaint to the node. The node takes it off before it
// stores or compares the result, because the complaint may differ between builds.
package undecoded

import (
	"strings"
	"sync/atomic"
)

// Result is what a node makes of the result of a command that could not be decoded. An
// application without Typed may return the same text with another meaning.
const Result = "?"

// mark precedes the complaint.
const mark = Result + "%tenet-undecodable%"

// maxComplaint is how many bytes of a complaint are kept.
const maxComplaint = 256

// complaints counts the calls of Because in this process.
var complaints atomic.Uint64

// Because returns the result of a command that could not be decoded.
func Because(complaint string) string {
	complaints.Add(1)
	return mark + complaint[:min(len(complaint), maxComplaint)]
}

// Call is one call of an application. Its result may be a user's text that begins with the
// mark. That must not count as a complaint, or a replay would leave out the command.
type Call struct{ complaintsBefore uint64 }

// Begin precedes a call.
func Begin() Call { return Call{complaints.Load()} }

// Complaint is the function Complaint, but requires that Because has run since Begin.
func (c Call) Complaint(result string) (complaint string, ok bool) {
	if complaints.Load() == c.complaintsBefore {
		return "", false
	}
	return Complaint(result)
}

// Complaint returns the argument of Because, if a result has the form of one from there.
func Complaint(result string) (complaint string, ok bool) {
	if complaint, ok = strings.CutPrefix(result, mark); ok {
		return complaint, true
	}
	return "", false
}

// WithoutComplaint returns Result for a result of Because, and any other result as it is.
func WithoutComplaint(result string) string {
	if strings.HasPrefix(result, mark) {
		return Result
	}
	return result
}
