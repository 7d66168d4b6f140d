package eval

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/tenet-go/tenet/internal/table"
	"github.com/tenet-go/tenet/tla/datum"
)

// maxFile is the size of the largest file that a specification can read. Its
// value takes many times as much memory.
const maxFile = 1 << 30

// files gives a specification read access to a file system. Each file is parsed
// once, so its value is constant during a run.
type files struct {
	fsys fs.FS  // nil if there is no access
	dir  string // of the root module

	mu       sync.Mutex
	values   map[string]datum.Datum
	digests  map[string]string // by the name that the specification gave
	warnings []string
}

// FileWarnings describes the doubtful input that the specification has read so
// far, such as numbers that were truncated.
func (p *Program) FileWarnings() []string {
	p.files.mu.Lock()
	defer p.files.mu.Unlock()
	return slices.Clone(p.files.warnings)
}

func (f *files) warn(format string, args ...any) {
	if w := fmt.Sprintf(format, args...); !slices.Contains(f.warnings, w) {
		f.warnings = append(f.warnings, w)
	}
}

// text reads a file. As in TLC, its name is relative to the working directory.
// The directory of the root module is the fallback.
func (f *files) text(name string) ([]byte, error) {
	name = path.Clean(name)
	info, err := fs.Stat(f.fsys, name)
	if beside := path.Join(f.dir, name); err != nil && !path.IsAbs(name) {
		if other, otherErr := fs.Stat(f.fsys, beside); otherErr == nil {
			name, info, err = beside, other, nil
		}
	}
	switch {
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, errors.New("not a regular file")
	case info.Size() > maxFile:
		return nil, fmt.Errorf("the file has %d bytes, expected at most 1 GiB: split it", info.Size())
	}
	file, err := f.fsys.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close() //nolint:errcheck // it was only read
	return io.ReadAll(table.Decode(file))
}

// read returns the value of the file in argument i. parse gets the file's text
// or the error from reading it. A failure is never a violation of the
// specification, so it is of the kind Unsupported.
func (c *call) read(operator string, i int, options string, parse func(f *files, name string, text []byte, err error) (datum.Datum, error)) datum.Datum {
	name, f := stringArgument(i, operator, c.arg(i)), c.evaluator.program.files
	if f.fsys == nil {
		panic(&failure{Unsupported, c.at, operator + " is not supported: the model was compiled without a file system"})
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	key := operator + "\x00" + options + "\x00" + name
	if v, ok := f.values[key]; ok {
		return v
	}
	text, err := f.digested(name)
	v, err := parse(f, name, text, err)
	if err != nil {
		panic(&failure{Unsupported, c.at, fmt.Sprintf("%s cannot read %s: %v", operator, name, err)})
	}
	f.values[key] = v
	return v
}

func stringArgument(i int, operator string, d datum.Datum) string {
	if !d.IsString() {
		refuseArgument(i, operator, "a string", d)
	}
	return d.Text()
}

func readJSON(c *call) datum.Datum {
	return c.read("Json!JsonDeserialize", 0, "", func(f *files, name string, text []byte, err error) (datum.Datum, error) {
		if err != nil {
			return datum.Datum{}, err
		}
		return f.parseJSON(name, text, 1)
	})
}

func readJSONLines(c *call) datum.Datum {
	return c.read("Json!ndJsonDeserialize", 0, "", func(f *files, name string, text []byte, err error) (datum.Datum, error) {
		var values []datum.Datum
		for i, line := range lines(text) {
			if err == nil && strings.TrimSpace(line) != "" {
				var v datum.Datum
				if v, err = f.parseJSON(name, []byte(line), i+1); err == nil {
					values = append(values, v)
				}
			}
		}
		if err == nil && len(values) == 0 {
			f.warn("%s is empty.", name)
		}
		return datum.Tuple(values), err
	})
}

func lines(text []byte) (all []string) {
	for line := range bytes.Lines(text) {
		all = append(all, string(bytes.TrimRight(line, "\r\n")))
	}
	return all
}

// parseJSON parses one JSON value that begins on the given line.
func (f *files) parseJSON(name string, text []byte, line int) (datum.Datum, error) {
	if !utf8.Valid(text) { // the decoder would make different strings equal
		return datum.Datum{}, errors.New("the text is not UTF-8: convert the file")
	}
	var v any
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if err := decoder.Decode(&v); err != nil || len(bytes.TrimSpace(text[decoder.InputOffset():])) > 0 {
		err = json.Unmarshal(text, &v) // its error has the offset
		if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
			line += bytes.Count(text[:max(syntax.Offset-1, 0)], []byte("\n"))
		}
		return datum.Datum{}, fmt.Errorf("line %d: expected one JSON value: %w", line, err)
	}
	if members(v) != colons(text) {
		f.warn("%s has an object with a repeated key. Only the last value counts.", name)
	}
	return f.fromJSON(name, v)
}

// members counts the members of all objects in a JSON value.
func members(v any) (n int) {
	switch v := v.(type) {
	case []any:
		for _, e := range v {
			n += members(e)
		}
	case map[string]any:
		for _, e := range v {
			n += 1 + members(e)
		}
	}
	return n
}

// colons counts the colons outside the strings of valid JSON: one for each member.
func colons(text []byte) (n int) {
	for i, quoted := 0, false; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case c == ':' && !quoted:
			n++
		}
	}
	return n
}

// fromJSON converts arrays to sequences, objects to records, and null to the
// model value null.
func (f *files) fromJSON(name string, v any) (d datum.Datum, err error) {
	switch v := v.(type) {
	case bool:
		return datum.Bool(v), nil
	case string:
		return datum.String(v), nil
	case json.Number:
		if n, err := v.Int64(); err == nil {
			return datum.Int(n), nil
		}
		x, err := v.Float64()
		if err != nil || math.Abs(x) >= 1<<53 {
			return d, fmt.Errorf("the number %.40s is too large; write it as a string", v)
		} else if x != math.Trunc(x) {
			f.warn("%s has numbers with a fraction. They are truncated to integers, as in TLC.", name)
		}
		return datum.Int(int64(x)), nil
	case []any:
		elems := make([]datum.Datum, len(v))
		for i := range v {
			if elems[i], err = f.fromJSON(name, v[i]); err != nil {
				return d, err
			}
		}
		return datum.Tuple(elems), nil
	case map[string]any:
		var keys, values []datum.Datum
		for _, key := range slices.Sorted(maps.Keys(v)) {
			if d, err = f.fromJSON(name, v[key]); err != nil {
				return d, err
			}
			keys, values = append(keys, datum.String(key)), append(values, d)
		}
		return datum.Pairs(keys, values), nil
	}
	return datum.Model("null"), nil
}

// missingIsEmpty follows the CSV module, in which a missing file has no records.
func (f *files) missingIsEmpty(name string, err error) error {
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	f.warn("%s does not exist. It counts as empty, as in TLC.", name)
	return nil
}

func countCSV(c *call) datum.Datum {
	return c.read("CSV!CSVRecords", 0, "", func(f *files, name string, text []byte, err error) (datum.Datum, error) {
		return datum.Int(int64(len(lines(text)))), f.missingIsEmpty(name, err)
	})
}

// readCSV computes CSVRead. As in TLC, each line is a record of strings, quotes
// have no meaning, and a delimiter of several characters is a regular expression.
func readCSV(c *call) datum.Datum {
	const operator = "CSV!CSVRead"
	columns, delimiter := sequenceArgument(0, operator, c.arg(0)), stringArgument(1, operator, c.arg(1))
	if len(datum.Elements(setOf(columns))) != len(columns) {
		refuseArgument(0, operator, "a sequence of distinct names", c.arg(0))
	}
	return c.read(operator, 2, c.arg(0).String()+delimiter, func(f *files, name string, text []byte, err error) (datum.Datum, error) {
		if len(delimiter) == 1 {
			delimiter = regexp.QuoteMeta(delimiter)
		}
		separator, syntaxErr := regexp.Compile(delimiter)
		if err := errors.Join(syntaxErr, f.missingIsEmpty(name, err)); err != nil {
			return datum.Datum{}, err
		}
		var records []datum.Datum
		for i, line := range lines(text) {
			var cells []datum.Datum
			for _, cell := range separator.Split(line, -1) {
				cells = append(cells, datum.String(cell))
			}
			if len(cells) != len(columns) {
				return datum.Datum{}, fmt.Errorf("line %d: %d columns, expected %d", i+1, len(cells), len(columns))
			}
			records = append(records, datum.Pairs(slices.Clone(columns), cells))
		}
		return datum.Tuple(records), nil
	})
}

// readText computes Deserialize, whose result includes a failure to read.
func readText(c *call) datum.Datum {
	const operator = "IOUtils!Deserialize"
	keys, values := functionArgument(1, operator, c.arg(1))
	options := map[string]string{}
	for i := range keys {
		options[keys[i].String()] = values[i].String()
	}
	if options[`"format"`] != `"TXT"` || options[`"charset"`] != `"UTF-8"` {
		panic(&failure{Unsupported, c.at, operator + ` is not supported with these options: expected [format |-> "TXT", charset |-> "UTF-8"]`})
	}
	return c.read(operator, 0, "", func(f *files, name string, text []byte, err error) (datum.Datum, error) {
		exit, message := int64(0), ""
		if err != nil {
			exit, message = 1, err.Error()
			f.warn("%s cannot read %s: %v", operator, name, err)
		}
		return datum.Pairs([]datum.Datum{datum.String("exitValue"), datum.String("stderr"), datum.String("stdout")},
			[]datum.Datum{datum.Int(exit), datum.String(message), datum.String(string(text))}), nil
	})
}
