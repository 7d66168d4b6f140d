// Package undecoded has the result that replicated.Typed.Apply returns for a command that
// it cannot decode.
//
// That result carries the decoder's complaint to the node. The node takes it off before it
// stores or compares the result, because the complaint may differ between builds.
package undecoded

import "strings"

// Result is what a node makes of the result of a command that could not be decoded. An
// application without Typed may return the same text with another meaning.
const Result = "?"

// mark precedes the complaint.
const mark = Result + "%tenet-undecodable%"

// maxComplaint is how many bytes of a complaint are kept.
const maxComplaint = 256

// Because returns the result of a command that could not be decoded.
func Because(complaint string) string { return mark + complaint[:min(len(complaint), maxComplaint)] }

// Complaint returns the argument of Because, if a result is from there.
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
