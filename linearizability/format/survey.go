package format

import (
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
)

// survey is an input with all its fields, read as far as possible without giving
// them a meaning. Draft and Review work on it.
type survey struct {
	*calls
	// sampled is true for Review, for which fewer records are enough than for Draft.
	sampled bool
	source  *source
	before  int // the records of earlier files
	// detected is the format that Read finds, which may be one of Jepsen's events.
	detected Format
	// broken is true if the syntax of the input is wrong, or it has no records.
	broken bool

	// readings has the questions that the user has answered.
	readings history.Readings

	operations, events words
	// ops has an operation for each record, which is empty if the record is wrong.
	ops []history.Operation
}

// A sample ends with this many records, or bytes of a file. That of a draft is
// draftScale times as large, so that it has the rare words too.
const sampleRecords, sampleBytes, draftScale = 10_000, 4 << 20, 25

// maxSamples limits the distinct values that a survey keeps of a column.
const maxSamples = 9

var errSampled = errors.New("the sample is complete")

// takeSurvey reads an input. It returns nil unless the input consists of records.
func takeSurvey(opts Options, read func(Options) (*history.History, error), sampled bool) *survey {
	s := &survey{sampled: sampled}
	opts.survey, opts.Progress, opts.ambiguity = s, nil, nil
	if h, err := read(opts); err == nil && h != nil { // it gets an empty history, and may well refuse that
		s.readings = h.Readings
	}
	if s.calls == nil {
		return nil
	}
	if s.broken {
		return s.withoutHeader(opts, read)
	}
	s.prepare()
	clocks := s.clocks()
	s.ops = make([]history.Operation, len(s.records))
	for i := range s.records {
		// An operation that is wrong in one cell still shows the others.
		_ = s.setOperation(&history.History{}, &s.ops[i], &s.records[i], clocks)
	}
	return s
}

// withoutHeader surveys a broken table again, if no header has named its operation.
// Its rows may differ in length, or some of them may have looked like a header.
func (s *survey) withoutHeader(opts Options, read func(Options) (*history.History, error)) *survey {
	if s.sampled || s.info.Format != CallsCSV || s.column[roleOp] != "" && !s.lacksHeader || opts.Mapping.setting(headerSetting) != "" {
		return nil
	}
	opts.Mapping = opts.Mapping.with(settings, headerSetting, noHeader)
	return takeSurvey(opts, read, false)
}

// read adds the records of one file. opened is the error of opening it.
func (s *survey) read(src *source, text io.Reader, format Format, name string, opts *Options, opened error) {
	s.detected, s.source = format, src
	if opened != nil || recordFormat(format) == "" || s.sampled && !format.hasRecords() && !isJepsen(format) {
		s.broken = true
		return
	}
	if s.calls == nil {
		s.calls = newCalls(recordFormat(format), name, opts)
	}
	s.before = len(s.records)
	if err := s.calls.read(text, recordFormat(format)); err != nil && !errors.Is(err, errSampled) {
		s.broken = true
	}
}

// isJepsen reports whether a format has Jepsen's events, with named fields.
func isJepsen(f Format) bool { return f == JepsenEDN || f == JepsenJSON || f == KVLog }

func (s *survey) hasEnough() bool {
	scale := draftScale
	if s.sampled {
		scale = 1
	}
	return len(s.records)-s.before >= scale*sampleRecords || s.source.bytes > int64(scale)*sampleBytes
}

// words has distinct texts, in the order of the input.
type words []string

// maxWords limits the lines of one section of a draft.
const maxWords = 64

func (w *words) add(text string) {
	if len(*w) < maxWords && !slices.Contains(*w, text) {
		*w = append(*w, text)
	}
}

// noteFields keeps the fields of a row, and their parts.
func (c *calls) noteFields(r *record, row []field) {
	for _, f := range row {
		c.noteField(r, f, 0)
	}
}

func (c *calls) noteField(r *record, f field, depth int) {
	if f.role != noRole && f.column.role == noRole { // a field named type
		f.column.role = f.role
	}
	v := f.typed()
	if v.IsNil() {
		return
	}
	r.fields = append(r.fields, field{f.column, v, f.role, false})
	if len(f.samples) < maxSamples && !slices.Contains(f.samples, v) {
		f.samples = append(f.samples, v)
	}
	isList := v.Kind() == history.KindList
	mayHoldRecords := f.role == noRole || isTime(f.role) // calls is also named like a time in seconds
	if isList && v.Len() > 0 && mayHoldRecords && v.Elems()[0].Kind() == history.KindMap {
		f.holdsRecords = true
		if v.Len() > 1 { // a single one may be the result of a call, as a row of a query is
			return
		}
	}
	// The mapping has split the field already, or the list is a value.
	if depth == maxPathDepth || f.split || f.patterns != nil || f.meaning == noMeaning || isList && v.Len() > maxListParts {
		return
	}
	for _, part := range c.partsOf(f) {
		part.role, part.column.role, part.hidden = noRole, noRole, true
		c.noteField(r, part, depth+1)
	}
}

// valuesOf returns the value of a column in each record. Of a call and its return,
// it takes the first that is set.
func (s *survey) valuesOf(col *column) []history.Value {
	values := make([]history.Value, len(s.records))
	for i := range s.records {
		for _, f := range s.records[i].fields {
			if f.column == col && isZero(values[i]) {
				values[i] = f.value
			}
		}
	}
	return values
}

// isSettled reports whether the user has answered one of history.Questions.
func (s *survey) isSettled(question string) bool {
	_, settled := s.readings.Answer(question)
	return settled
}

// isUnused reports whether nothing has given a column a meaning.
func (s *survey) isUnused(col *column) bool {
	isDuration := s.usesDuration() && s.column[roleDuration] == "" && col.label == s.ignored.duration
	return col.role == noRole && col.meaning == "" && len(col.samples) > 0 && !isDuration && col.leaf != doubtField &&
		!slices.Contains(s.outcomeFields, col.name)
}

// These words confirm that a field says where, when or how a call ran. Such a field
// raises no question. Any other field may.
var (
	metadataWords = strings.Fields("node host server endpoint replica peer ip port leader region zone dc term " +
		"latency duration elapsed rtt took time timestamp ts date seq sequence line attempt attempts retry retries " +
		"trace span correlation level logger thread pid run test size bytes len")
	// These do so only before the word id.
	identifiedWords = strings.Fields("request req op call event")
)

var hostAndPort = regexp.MustCompile(`^(\w+://)?[\w.-]+:\d+$`)

// isExempt reports whether the name or the values of a column confirm that it cannot
// matter. A path names an object, also in a field such as node.
func (s *survey) isExempt(col *column) bool {
	sample := textOf(col.samples[0])
	byName := isMetadata(col.leaf) && !isVersionName(col.leaf) && !strings.HasPrefix(sample, "/")
	return byName || hostAndPort.MatchString(sample) && strings.Contains(sample, ".") || col.name == "index" && s.hasEvents
}

// isMetadata reports whether a name such as node, latency_ms or requestID confirms
// that its field cannot matter.
func isMetadata(name string) bool {
	words := wordsOf(name)
	if len(words) == 0 {
		return false
	}
	last := words[len(words)-1]
	_, isUnit := timeUnits[last]
	if len(words) > 1 && (isUnit || slices.Contains([]string{"id", "no", "num", "name", "count"}, last)) {
		before := words[len(words)-2]
		return slices.Contains(metadataWords, before) || last == "id" && slices.Contains(identifiedWords, before)
	}
	identified, isID := strings.CutSuffix(last, "id")
	return slices.Contains(metadataWords, last) || isID && slices.Contains(identifiedWords, identified)
}
