package format

import (
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
)

// This file reads a set or list that is recorded as one text, such as a|b.

// separatorSetting has the text between two elements, or noSeparator.
const separatorSetting, noSeparator = "separator", "none"

func (m *Mapping) separator() string {
	if separator := m.setting(separatorSetting); separator != noSeparator {
		return separator
	}
	return ""
}

// splitCollection makes a list of the result of a read. A text cannot tell 1 from "1", so
// the elements that other calls name get their types by the same rule.
func splitCollection(op *history.Operation, separator string) {
	if !slices.Contains(readers, op.F) || slices.Contains(removals, op.F) || op.F == "peek" {
		op.Input, op.Output = asElement(op.Input), asElement(op.Output)
		return
	}
	if op.Status != history.OK || op.Output.Kind() >= history.KindList {
		return
	}
	var elements []history.Value
	for text := range strings.SplitSeq(textOf(op.Output), separator) {
		if text = strings.TrimSpace(text); text != "" {
			elements = append(elements, valueCell(text))
		}
	}
	op.Output = history.List(elements...)
}

func asElement(v history.Value) history.Value {
	if v.IsNil() || v.Kind() >= history.KindList {
		return v
	}
	return valueCell(strings.TrimSpace(textOf(v)))
}

// hasSeparatedRead reports whether a result has a value that another call has added,
// between separators. A draft then asks whether the result is a collection.
func (s *survey) hasSeparatedRead() bool {
	const separators = "|,;:/ "
	added := map[string]bool{}
	sample := s.ops[:min(len(s.ops), sampledOperations)]
	for i := range sample {
		op := &sample[i]
		mayAdd := isAppend(op.F) || !slices.Contains(puts, op.F) && !slices.Contains(readers, op.F)
		if text := textOf(op.Input); mayAdd && text != "" && !strings.ContainsAny(text, separators) {
			added[text] = true
		}
	}
	return slices.ContainsFunc(sample, func(op history.Operation) bool {
		text, _ := op.Output.Text()
		elements := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(separators, r) })
		return len(elements) > 1 && slices.ContainsFunc(elements, func(element string) bool { return added[element] })
	})
}
