package format

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
)

// Review returns an error if a verdict depends on a field or word that [Read] has
// not used, such as a column that may hold the key. It checks the history again for
// each other meaning that the values of the input support. The error is of type
// *history.Error, and [Draft] turns it into the mapping that settles the question.
//
// The verdict is that of the history which read returns for opts. Each call of read
// must read the same input from its start, with the given options. If check returns
// an error, that meaning does not count. Review takes the other meanings from the
// first 10,000 records or 4 MiB of each file, and the first 64 unused fields. It
// tries at most 24.
func Review(opts Options, verdict engine.Outcome, read func(Options) (*history.History, error), check func(*history.History) (engine.Outcome, error)) error {
	if verdict == engine.Undecided {
		return nil
	}
	s := takeSurvey(opts, read, true)
	if s == nil {
		return nil
	}
	if isJepsen(s.detected) && opts.Order == OrderChecked {
		opts.Order = OrderFile // as Read has done
	}
	// Appends to a list look like appends to a text if reads have the list in one cell.
	if separator := s.likelySeparator(); separator != "" && verdict == engine.Invalid && opts.Mapping.setting(separatorSetting) == "" {
		asList := opts
		asList.Mapping = opts.Mapping.with(settings, separatorSetting, separator).with(settings, "model", "list")
		if h, err := read(asList); err == nil {
			if other, err := check(h); err == nil && other != verdict {
				return fail(s.name, 0, fmt.Sprintf("the history is invalid, but not if %q separates the elements of a list: "+
					"expected a --mapping that names the separator", separator))
			}
		}
	}
	if verdict == engine.Valid && s.doubtsInitialValues() {
		fromEmpty := opts
		fromEmpty.Mapping = opts.Mapping.with(inReadings, "initial", "default")
		if h, err := read(fromEmpty); err == nil {
			if other, err := check(h); err == nil && other != verdict {
				return fail(s.name, 0, "the history is valid only if a first read shows the initial value of its key: "+
					"expected --reading initial=inferred, or a --mapping with initial = default if keys start as nil or 0")
			}
		}
	}
	tried := 0
	for _, d := range s.doubts() {
		if d.overturns != engine.Undecided && d.overturns != verdict {
			continue
		}
		if tried++; tried > maxDoubts {
			return s.refusal(d, fmt.Sprintf("the history is %s, but has more than %d other readings, such as", verdict, maxDoubts))
		}
		opts.Mapping, opts.Progress = d.mapping, nil
		h, err := read(opts)
		if err != nil && d.meaning == roles[roleTxn].name && verdict == engine.Valid {
			// Statements that are each valid show nothing about their transactions.
			return s.refusal(d, "the history is valid, but cannot be checked")
		}
		if err != nil {
			continue
		}
		if d.without != nil {
			h.Operations = slices.DeleteFunc(h.Operations, d.without)
		}
		if other, err := check(h); err == nil && other != verdict {
			return s.refusal(d, fmt.Sprintf("the history is %s, but %s", verdict, strings.Replace(other.String(), "unknown", "undecided", 1)))
		}
	}
	return nil
}

// maxDoubts limits the meanings that Review tries.
const maxDoubts = 24

// question is the error of Review.
type question struct {
	cause *history.Error
	// field and values are those of the doubt. A question about the encoding has none.
	field  string
	values []string
}

func (q *question) Error() string { return q.cause.Error() }
func (q *question) Unwrap() error { return q.cause }

func (s *survey) refusal(d doubt, finding string) error {
	if d.column == nil {
		claim := "the results of reads, none of which was written, are the written values in an unknown encoding"
		if d.meaning != "" {
			claim = "reads and writes spell the same values differently (encoding = " + d.meaning + ")"
		}
		msg := finding + " if " + claim + ": expected a --mapping that names the encoding, or --reading replies=literal"
		return &question{cause: &history.Error{Name: s.name, Msg: msg}}
	}
	remedy := "expected a --mapping that says what it means"
	// A flag gives a role to one whole field, and takes it from any other.
	if r := roleNamed(d.meaning); r != noRole && d.alone && d.column.parent == nil && s.column[r] == "" && s.detected.hasRecords() {
		remedy = fmt.Sprintf("choose with %s or %s, or with a --mapping", fieldFlag(r, d.column.name), fieldFlag(r, noMeaning))
	}
	claim := fmt.Sprintf("the field %q %s", d.column.name, roleSentences[d.meaning])
	if d.values != nil {
		claim = fmt.Sprintf("%.60q in the field %q means %s", d.values[0], d.column.name, d.meaning)
	}
	return &question{&history.Error{Name: s.name, Msg: finding + " if " + claim + ": " + remedy}, d.column.name, d.values}
}

// roleSentences say what it means that a field has a role.
var roleSentences = map[string]string{
	"input":       "is the argument",
	"output":      "is the result",
	"expiry":      "says when a value expires",
	"client":      "names the holder of a lock",
	"key":         "names the object",
	"txn":         "groups statements into transactions",
	"if-value":    "is the value that a put expects",
	"if-absent":   "says that a put expects no value",
	"if-revision": "is the version that a put expects",
}
