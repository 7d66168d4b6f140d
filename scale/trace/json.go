package trace

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/internal/table"
)

// readJSON reads pairs or objects, one after the other or in an array.
func readJSON(in io.Reader) (*sheet, error) {
	text, err := io.ReadAll(in)
	if err != nil {
		return nil, err
	}
	text = bytes.ReplaceAll(text, []byte("\ufeff"), nil) // concatenated files have several marks
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	var entries []any
	for {
		var entry any
		begin := int(decoder.InputOffset())
		if err := decoder.Decode(&entry); err == io.EOF {
			break
		} else if err != nil {
			at := len(text) // the offset in a decoder's error omits the space between values
			if syntax, is := errors.AsType[*json.SyntaxError](json.Unmarshal(text[begin:], &entry)); is {
				at = begin + max(int(syntax.Offset)-1, 0)
			}
			return nil, fmt.Errorf("line %d: expected JSON: %w", 1+bytes.Count(text[:at], []byte("\n")), err)
		}
		entries = append(entries, entry)
	}
	switch all := series(entries); len(all) {
	case 0:
		return nil, errors.New(`no series found: expected an array of [time, load] or of {"time": ..., "load": ...}`)
	case 1:
		return sheetOf(all[0])
	default:
		return nil, fmt.Errorf("%d series: %s", len(all), oneSeries)
	}
}

func sheetOf(entries []any) (*sheet, error) {
	t := &sheet{Reader: &table.Reader{}, unit: "entry"}
	switch first := entries[0].(type) {
	case map[string]any:
		t.Header, t.HasHeader = slices.Sorted(maps.Keys(first)), true
	case []any:
		for c := range first {
			t.Header = append(t.Header, strconv.Itoa(c+1))
		}
	}
	if len(t.Header) > table.MaxColumns {
		return nil, fmt.Errorf("%d columns: expected at most %d, and one entry per time", len(t.Header), table.MaxColumns)
	}
	for i, entry := range entries {
		values, isArray := entry.([]any)
		object, isObject := entry.(map[string]any)
		for len(values) > len(t.Header) && values[len(values)-1] == nil {
			values = values[:len(values)-1]
		}
		if isObject != t.HasHeader || isObject == isArray || len(values) > len(t.Header) {
			return nil, fmt.Errorf("entry %d: expected all entries to be pairs, or all to be objects", i+1)
		}
		absent := 0
		for c := 0; isObject && c < len(t.Header); c++ {
			v, has := object[t.Header[c]]
			if values = append(values, v); !has {
				absent++
			}
		}
		if absent > 2 || absent > 0 && len(object) > len(t.Header)-absent {
			return nil, fmt.Errorf("entry %d: expected the fields of the first entry, %.40q", i+1, t.Header)
		}
		cells := make([]string, len(values))
		for c, v := range values {
			if v != nil {
				cells[c] = strings.TrimSpace(fmt.Sprint(v))
			}
		}
		t.Sample = append(t.Sample, table.Row{Line: i + 1, Cells: cells})
	}
	return t, nil
}

// series returns the innermost arrays of several pairs or objects. Monitoring
// systems wrap them in other values.
func series(v any) (found [][]any) {
	switch v := v.(type) {
	case map[string]any:
		if entries := zip(v); len(entries) > 0 {
			return [][]any{entries}
		}
		for _, name := range slices.Sorted(maps.Keys(v)) {
			// A series of Prometheus or Graphite counts even with one point.
			if points, _ := v[name].([]any); len(points) == 1 && (name == "values" || name == "datapoints") && isPair(points[0]) {
				found = append(found, points)
			} else {
				found = append(found, series(v[name])...)
			}
		}
	case []any:
		for _, e := range v {
			found = append(found, series(e)...)
		}
		if found == nil && len(v) > 1 && !isScalar(v[0]) {
			return [][]any{v}
		}
	}
	return found
}

func isScalar(v any) bool {
	switch v.(type) {
	case []any, map[string]any:
		return false
	}
	return true
}

func isPair(v any) bool {
	pair, _ := v.([]any)
	return len(pair) == 2 && isScalar(pair[0]) && isScalar(pair[1])
}

// zip returns the entries of an object that has an array of times and arrays of
// the same length, or Graphite's [value, Unix time] pairs.
func zip(object map[string]any) (entries []any) {
	if points, ok := object["datapoints"].([]any); ok && object["target"] != nil {
		for _, p := range points {
			if !isPair(p) {
				return nil
			}
			pair, _ := p.([]any)
			if at, err := strconv.ParseFloat(fmt.Sprint(pair[1]), 64); err != nil || at < 1e9 {
				return nil
			}
			entries = append(entries, map[string]any{"value": pair[0], "time": pair[1]})
		}
		return entries
	}
	n, columns := 0, map[string][]any{}
	for _, name := range slices.Sorted(maps.Keys(object)) {
		if column, _ := object[name].([]any); len(column) > 0 && isScalar(column[0]) {
			if columns[name] = column; isTimeName(name) || isTimesName(name) {
				n = max(n, len(column))
			}
		}
	}
	maps.DeleteFunc(columns, func(_ string, column []any) bool { return len(column) != n })
	names := slices.Sorted(maps.Keys(columns))
	for i := 0; i < n && len(names) > 1; i++ {
		entry := map[string]any{}
		for _, name := range names {
			entry[name] = columns[name][i]
		}
		entries = append(entries, entry)
	}
	return entries
}
