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
	return typedText(strings.TrimSpace(textOf(v)))
}

// likelySeparator returns a text that a read has between two appended or added values, and
// that no appended value contains, or "".
func (s *survey) likelySeparator() string {
	var appended words
	for i := range s.ops {
		if op := &s.ops[i]; (isAppend(op.F) || op.F == "add") && textOf(op.Input) != "" {
			appended.add(textOf(op.Input))
		}
	}
	isAppended := func(text string) bool { return slices.Contains(appended, strings.TrimSpace(text)) }
	for _, separator := range []string{"|", ",", ";", ":", "/", " "} {
		if strings.Contains(strings.Join(appended, ""), separator) {
			continue
		}
		for i := range s.ops {
			// In a used store, the first elements may be older than the history.
			elements := strings.Split(textOf(s.ops[i].Output), separator)
			if len(elements) > 1 && slices.ContainsFunc(elements, isAppended) && s.ops[i].Output.Kind() == history.KindString {
				return separator
			}
		}
	}
	return ""
}
