package symbolic

import (
	"go/types"
	"regexp"
	"slices"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// The models of package fmt have no effects. But fmt calls methods of its
// operands, such as String, so the verifier refuses an operand whose methods may
// write to memory. See readonly.go.

// foreignMethods is what a proof assumes if it prints a value of unknown type.
const foreignMethods = "`String` and the like have no effects for types that the proved package does not import"

// printing returns a model that checks its operands before it continues as result.
func printing(result model) model {
	return func(x *executor, c invocation) value {
		last := len(c.args) - 1
		var verbs []string
		if last > 0 {
			format, _ := text(c.number(0))
			verbs = verbsOf(format)
		}
		for i, operand := range x.list(c.typ(last), c.args[last]) {
			if i < len(verbs) && verbs[i] == "T" {
				continue // it prints only the type
			}
			for _, o := range as[choice](operand) {
				x.needPrintable(c, o)
			}
		}
		return result(x, c)
	}
}

var verbPattern = regexp.MustCompile(`(?s)%[-+# 0]*\d*(?:\.\d*)?(.)`)

// verbsOf returns the verb of each operand of a format. It returns nil if the
// format does not take its operands one by one.
func verbsOf(format string) (verbs []string) {
	for _, match := range verbPattern.FindAllStringSubmatch(format, -1) {
		switch verb := match[1]; verb {
		case "%":
		case "*", "[":
			return nil
		default:
			verbs = append(verbs, verb)
		}
	}
	return verbs
}

// needPrintable refuses an operand if printing it may write to memory.
func (x *executor) needPrintable(c invocation, operand option) {
	var t types.Type = types.NewInterfaceType(nil, nil)
	if d, known := operand.kind.(*dynamic); known {
		t = d.typ
	} else if x.isLibraryError(scalar(operand.value)) {
		return // it returns a stored text
	}
	verdict := x.program.printEffects(t)
	if verdict.problem != "" {
		panic(refuse("%s may call methods of an operand of type %s, and %s; make them read-only, or print a copy without methods",
			c.fn.Name(), typeName(t), verdict.problem))
	}
	if verdict.open {
		x.report.Assumed[foreignMethods] = true
	}
}

// isLibraryError reports whether an interface value is a result of someError.
func (x *executor) isLibraryError(box *term.Term) bool {
	if box.Op == term.OpIte {
		return x.isLibraryError(box.Args[1]) && x.isLibraryError(box.Args[2])
	}
	return slices.Contains(x.libraryErrors, box)
}
