package format

import (
	"encoding/base64"
	"encoding/hex"
	"math/big"
	"regexp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
)

// This file matches the results of reads with written values that are spelled in
// another way, such as "aGk=" with "hi".

// encoding is a way to spell a value. decode returns "" for a value that is not
// spelled in this way.
type encoding struct {
	name string
	// partial is true if some values are spelled alike on both sides, as 2.25 is
	// beside 1.5 and 1.50.
	partial bool
	decode  func(v history.Value) string
}

// noEncoding says that results are compared as they are.
const noEncoding = "none"

var encodings = []encoding{
	{name: "number", decode: decodeNumber, partial: true},
	{name: "wrapped", decode: decodeWrapped},
	{name: "bytes", decode: decodeBytes},
	{name: "hex", decode: decodeHex},
	{name: "base64", decode: decodeBase64},
}

func encodingNames() []string {
	var all []string
	for _, e := range encodings {
		all = append(all, e.name)
	}
	return append(all, noEncoding)
}

// The exponent is short, because the number is written out.
var decimalNumber = regexp.MustCompile(`^[-+]?\d*\.?\d+([eE][-+]?\d{1,3})?$`)

// decodeNumber returns the same text for 1.5, 1.50 and 15e-1.
func decodeNumber(v history.Value) string {
	if !decimalNumber.MatchString(textOf(v)) {
		return ""
	}
	n, isNumber := new(big.Rat).SetString(textOf(v))
	if !isNumber {
		return ""
	}
	return n.RatString()
}

var wrappedText = regexp.MustCompile(`^[\w.]*[\[("']+(.*?),?[\])"',]+$`)

// decodeWrapped returns v for Optional[v], Some("v"), ('v',) and v with a line break.
func decodeWrapped(v history.Value) string {
	if v.Kind() >= history.KindList { // a collection of one element is not that element
		return ""
	}
	text := strings.TrimSpace(textOf(v))
	if match := wrappedText.FindStringSubmatch(text); match != nil {
		return match[1]
	}
	return text
}

// decodeBytes returns hi for [104 105]. Java's bytes have a sign.
func decodeBytes(v history.Value) string {
	var decoded []byte
	for _, element := range v.Elems() {
		n, isInt := element.Int()
		if !isInt || n < -128 || n > 255 {
			return ""
		}
		decoded = append(decoded, byte(n))
	}
	return string(decoded)
}

func decodeHex(v history.Value) string {
	digits := strings.TrimPrefix(strings.TrimPrefix(textOf(v), "0x"), `\x`)
	decoded, err := hex.DecodeString(digits)
	if err != nil {
		return ""
	}
	return string(decoded)
}

// decodeBase64 accepts both alphabets, with or without padding.
func decodeBase64(v history.Value) string {
	for _, alphabet := range []*base64.Encoding{base64.RawStdEncoding, base64.RawURLEncoding} {
		if decoded, err := alphabet.Strict().DecodeString(strings.TrimRight(textOf(v), "=")); err == nil {
			return string(decoded)
		}
	}
	return ""
}

// writtenBy returns the value that op writes, or nil.
func writtenBy(op *history.Operation) history.Value {
	if isConditional(op.F) && op.Input.Kind() == history.KindList && op.Input.Len() == 2 {
		return op.Input.Elems()[1]
	}
	if slices.Contains(readers, op.F) {
		return history.Nil
	}
	return op.Input
}

func writtenValues(ops []history.Operation) map[history.Value]bool {
	written := map[history.Value]bool{}
	for i := range ops {
		written[writtenBy(&ops[i])] = true
	}
	delete(written, history.Nil)
	return written
}

func isSuccessfulRead(op *history.Operation) bool {
	return op.Status == history.OK && slices.Contains(readers, op.F)
}

// matches returns the written value for each result that nothing wrote as it is.
// Either of the two may be the encoded one. A result that fits two written values
// has no match.
func (e encoding) matches(ops []history.Operation) map[history.Value]history.Value {
	written := writtenValues(ops)
	var unwritten []history.Value
	for i := range ops {
		if op := &ops[i]; isSuccessfulRead(op) && !op.Output.IsNil() && !written[op.Output] {
			unwritten = append(unwritten, op.Output)
		}
	}
	if len(unwritten) == 0 {
		return nil
	}

	bySpelling := map[string][]history.Value{}
	for v := range written {
		for _, spelling := range slices.Compact([]string{textOf(v), e.decode(v)}) {
			bySpelling[spelling] = append(bySpelling[spelling], v)
		}
	}
	delete(bySpelling, "")
	found := map[history.Value]history.Value{}
	for _, result := range unwritten {
		fitting := bySpelling[e.decode(result)]
		if fitting == nil {
			fitting = bySpelling[textOf(result)]
		}
		if len(fitting) == 1 {
			found[result] = fitting[0]
		}
	}
	return found
}

// decodeResults replaces each result with the written value that it spells in the
// named encoding. It reports whether there was one.
func decodeResults(ops []history.Operation, name string) bool {
	at := slices.IndexFunc(encodings, func(e encoding) bool { return e.name == name })
	if at < 0 {
		return false
	}
	found := encodings[at].matches(ops)
	for i := range ops {
		if written, isEncoded := found[ops[i].Output]; isEncoded && isSuccessfulRead(&ops[i]) {
			ops[i].Output = written
		}
	}
	return len(found) > 0
}
