package format

import (
	"bytes"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/format/edn"
	"github.com/tenet-go/tenet/linearizability/format/internal/json"
	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/format/internal/scan"
	"github.com/tenet-go/tenet/linearizability/history"
)

// Detect returns the format of a text. It looks at the beginning of the text,
// at most 64 KiB. It uses the name of the file only if the text does not show
// the format.
func Detect(peek []byte, filename string) (Format, error) {
	if isDbcop(peek) {
		return Dbcop, nil
	}
	peek = bytes.TrimPrefix(peek[:min(len(peek), peekSize)], []byte("\xef\xbb\xbf"))
	if format, _ := detect(peek, filename, nil); format != "" {
		return format, nil
	}
	return "", undetected(peek, filename)
}

func undetected(peek []byte, name string) error {
	text := bytes.TrimSpace(peek)
	if len(text) == 0 {
		return fail(name, 0, "the input is empty, expected a history in one of the formats "+names())
	}
	if bytes.IndexByte(text, 0) >= 0 {
		return fail(name, 0, fmt.Sprintf("unrecognized format, beginning with %q: expected text in UTF-8, or in UTF-16 with a byte order mark", scan.Brief(text)))
	}
	return fail(name, 0, fmt.Sprintf("unrecognized format, beginning with %q: expected a --mapping, or one of %s", scan.Brief(text), names()))
}

// detect returns the format, or "". It is certain if more text would not change
// the answer.
func detect(text []byte, name string, fields map[string]string) (format Format, certain bool) {
	rest := skipComments(text)
	if len(rest) == 0 {
		return "", false
	}
	if found, certain := isDbcopText(rest); found {
		return DbcopText, certain
	}
	if isCallsJSON(rest, fields) {
		return CallsJSON, true
	}
	first, records := firstRecord(rest)
	// DBCop's object may have further fields, which can make it look like a call or an event.
	if isDbcopJSON(rest) && hasSessions(first) {
		return DbcopJSON, true
	}
	if isCallRecord(first, records, fields) {
		return records, true
	}
	// An event may begin with a field such as "data" too, so only the whole object is certain.
	if isDbcopJSON(rest) && !isJepsenEvent(first, fields) {
		return DbcopJSON, !first.IsNil()
	}
	switch {
	case isViolin(rest):
		return ViolinLog, true
	case rest[0] == '#' || rest[0] == '(':
		return detectEDN(rest)
	case rest[0] == '{' || rest[0] == '[':
		format, certain = detectMaps(rest, name)
		// Every event has a type. The reader of records can say which fields it misses.
		if isJepsen(format) && lacksType(first, fields) {
			return records, true
		}
		if format != "" {
			return format, certain
		}
	}
	switch format, certain = detectLines(rest); {
	case format != "":
	case isCallsCSV(rest, name, fields): // first, since a title above the header may look like a log
		return CallsCSV, false
	case isCallsLog(rest, fields):
		return CallsLog, false
	}
	return format, certain
}

// firstRecord returns the first JSON object or EDN map of a text, and the format of
// records in that syntax. The value is nil if the text has none, or ends within it.
func firstRecord(text []byte) (history.Value, Format) {
	if text[0] != '{' && text[0] != '[' && text[0] != '(' {
		return history.Nil, ""
	}
	if v, _, err := json.NewDecoder(bytes.NewReader(text), scan.Limits{}).DecodeRecord(); err == nil {
		return v, CallsJSON
	}
	if v, _, err := edn.NewDecoder(bytes.NewReader(text), scan.Limits{}).DecodeRecord(); err == nil {
		return v, CallsEDN
	}
	return history.Nil, ""
}

// isJepsenEvent reports whether a record is one of Jepsen's events.
func isJepsenEvent(record history.Value, chosen map[string]string) bool {
	return slices.ContainsFunc(record.Entries(), func(e history.Entry) bool {
		_, isJepsen := opfield.TypeOf([]byte(textOf(e.Value)))
		return isJepsen && isTypeField(e.Key, chosen)
	})
}

// hasSessions reports whether a record's field "data" has lists of DBCop's transactions.
func hasSessions(record history.Value) bool {
	isTransaction := func(v history.Value) bool {
		return slices.ContainsFunc(v.Entries(), func(e history.Entry) bool {
			return strings.EqualFold(textOf(e.Key), "events") // the reader accepts "Events" too
		})
	}
	sessions, _ := record.Lookup(history.String("data"))
	return slices.ContainsFunc(sessions.Elems(), func(session history.Value) bool {
		return slices.ContainsFunc(session.Elems(), isTransaction)
	})
}

// lacksType reports whether a record is a map without a field for an event's type.
func lacksType(record history.Value, chosen map[string]string) bool {
	hasType := slices.ContainsFunc(record.Entries(), func(e history.Entry) bool { return isTypeField(e.Key, chosen) })
	return record.Kind() == history.KindMap && !hasType
}

// isTypeField reports whether a field has the name of an event's type.
func isTypeField(key history.Value, chosen map[string]string) bool {
	name := textOf(key)
	return name == "type" || name == chosen["status"]
}

// isCallRecord reports whether a record in the given format is not one of Jepsen's events,
// but a call, or in EDN a whole operation.
func isCallRecord(record history.Value, format Format, chosen map[string]string) bool {
	if isJepsenEvent(record, chosen) {
		return false
	}
	var found [noRole + 1]bool
	saysCall := false
	for _, e := range record.Entries() {
		r, _ := roleOf(textOf(e.Key), chosen)
		found[r] = true
		saysCall = saysCall || (r == noRole || r == roleStatus || r == roleEvent) && slices.Contains(callWords, canonical(textOf(e.Value)))
	}
	return found[roleOp] && (saysCall || found[roleEvent] || format == CallsEDN && found[roleStart])
}

var listOfLists = regexp.MustCompile(`^\[\s*\[\s*[{"\d\]]`)

// syntaxOf returns the format of a text without any usual name: JSON if it is a list
// of lists, a table if its first two lines have the same separators, and otherwise a log.
func syntaxOf(text []byte) Format {
	text = skipComments(text)
	if len(text) == 0 || bytes.IndexByte(text, 0) >= 0 {
		return ""
	}
	if listOfLists.Match(text) {
		return CallsJSON
	}
	first, rest, _ := bytes.Cut(text, []byte("\n"))
	second, _, _ := bytes.Cut(rest, []byte("\n"))
	for _, separator := range []string{",", ";", "\t", "|"} {
		n := bytes.Count(first, []byte(separator))
		if n >= 2 && bytes.Count(second, []byte(separator)) >= n && !bytes.ContainsAny(first, "={") {
			return CallsCSV
		}
	}
	return CallsLog
}

// skipComments skips space, and lines that are comments in EDN or in violin's
// logs.
func skipComments(text []byte) []byte {
	for {
		text = bytes.TrimLeft(text, " \t\r\n,")
		if len(text) == 0 || text[0] != ';' && !(text[0] == '#' && !isDispatch(text)) {
			return text
		}
		end := bytes.IndexByte(text, '\n')
		if end < 0 {
			return nil
		}
		text = text[end+1:]
	}
}

// isDispatch reports whether a text that begins with # continues as in EDN: #_
// or #tag{.
func isDispatch(text []byte) bool {
	for i, c := range text[1:] {
		switch {
		case c == '_' && i == 0:
			return true
		case c == '{':
			return i > 0
		case c <= ' ' || c == '@':
			return false
		}
	}
	return false
}

// isViolin reports whether the first line is like [1] call.
func isViolin(text []byte) bool {
	line, _, _ := bytes.Cut(text, []byte("\n"))
	var e history.Event
	return violinEvent(&e, string(bytes.TrimSpace(line))) == ""
}

// detectMaps distinguishes the formats whose operations are maps or objects.
func detectMaps(text []byte, name string) (format Format, certain bool) {
	inside := text
	if text[0] == '[' {
		inside = skipComments(text[1:])
		if len(inside) == 0 {
			return "", false
		}
	}
	switch inside[0] {
	case ']':
		return byExtension(name), false
	case '#', '(':
		return detectEDN(text)
	case '{':
	default:
		return "", false
	}
	key := bytes.TrimLeft(inside[1:], " \t\r\n,")
	if len(key) == 0 {
		return "", false
	}
	switch key[0] {
	case '"':
		end := bytes.IndexByte(key[1:], '"')
		if end < 0 {
			return "", false
		}
		after := bytes.TrimLeft(key[end+2:], " \t\r\n")
		if len(after) == 0 {
			return "", false
		}
		if after[0] == ':' && (len(after) < 2 || !isKeyword(after)) {
			return detectJSON(inside)
		}
		return detectEDN(text)
	case '}':
		return byExtension(name), false
	}
	return detectEDN(text)
}

// isKeyword distinguishes the EDN {"type" :invoke from the JSON {"type":null.
// The text may end early.
func isKeyword(text []byte) bool {
	n := 1
	for n < len(text) && (text[n] >= 'a' && text[n] <= 'z' || text[n] >= 'A' && text[n] <= 'Z') {
		n++
	}
	word := string(text[1:n])
	for _, literal := range []string{"null", "true", "false"} {
		if strings.HasPrefix(literal, word) {
			return false
		}
	}
	return true
}

// isDbcopJSON reports whether a text begins like DBCop's JSON: with a list of
// lists of transactions, or with an object. The name of the first field must be
// one of those that DBCop writes.
func isDbcopJSON(text []byte) bool {
	space := func(b []byte) []byte { return bytes.TrimLeft(b, " \t\r\n") }
	if rest, isList := bytes.CutPrefix(text, []byte("[")); isList {
		rest, isList = bytes.CutPrefix(space(rest), []byte("["))
		text = space(rest)
		if !isList {
			return false
		}
	}
	rest, isObject := bytes.CutPrefix(text, []byte("{"))
	rest, isName := bytes.CutPrefix(space(rest), []byte(`"`))
	name, after, closed := bytes.Cut(rest, []byte(`"`))
	return isObject && isName && closed && bytes.HasPrefix(space(after), []byte(":")) && slices.Contains([]string{"events", "committed", "params", "info", "data"}, string(name))
}

func byExtension(name string) Format {
	switch filepath.Ext(strings.TrimSuffix(name, ".gz")) {
	case ".json", ".ndjson", ".jsonl":
		return JepsenJSON
	}
	return JepsenEDN
}

// detectEDN looks at the first operation. It has a key in Porcupine's text.
func detectEDN(text []byte) (format Format, certain bool) {
	var e history.Event
	d := edn.NewDecoder(bytes.NewReader(text), scan.Limits{})
	err := d.DecodeEvent(&e)
	if err == nil && !e.Key.IsNil() {
		return KVLog, true
	}
	return JepsenEDN, err == nil
}

// detectJSON looks at the first object. In the format of etcd, one object is a
// whole operation.
func detectJSON(text []byte) (format Format, certain bool) {
	v, err := json.NewDecoder(bytes.NewReader(text), scan.Limits{}).Decode()
	if err != nil {
		if bytes.Contains(text, []byte(`"ClientId"`)) {
			return EtcdJSON, false
		}
		return JepsenJSON, false
	}
	for _, field := range []string{"ClientId", "Input", "Call"} {
		if _, ok := v.Lookup(history.String(field)); ok {
			return EtcdJSON, true
		}
	}
	return JepsenJSON, true
}

// detectLines looks for a line of a format whose files may begin with any text.
func detectLines(text []byte) (format Format, certain bool) {
	awdit, plume := true, true
	for line := range bytes.Lines(text) {
		if _, ok := findLogged(bytes.TrimSpace(line)); ok {
			return JepsenLog, true
		}
		cut := line[len(line)-1] != '\n' && len(line) < len(text) // the line may be incomplete
		line = bytes.TrimSpace(line)
		awdit = awdit && (cut || isAwdit(line))
		plume = plume && (cut || isPlume(line))
	}
	switch {
	case awdit:
		return AwditText, false
	case plume:
		return PlumeText, false
	}
	return "", false
}

// isAwdit reports whether a line is r KEY VALUE or w KEY VALUE, separates
// transactions or sessions, or is empty. It does not check KEY and VALUE, so
// that the reader can report what is wrong with them.
func isAwdit(line []byte) bool {
	if len(bytes.Trim(line, "-")) == 0 || len(bytes.Trim(line, "=")) == 0 {
		return true
	}
	words := strings.Fields(string(line))
	return len(words) == 3 && (words[0] == "r" || words[0] == "w")
}

// isPlume reports whether a line is like r(0,1,2,3), or empty.
func isPlume(line []byte) bool {
	if len(line) == 0 {
		return true
	}
	_, ok := plumeMicro(line)
	return ok
}
