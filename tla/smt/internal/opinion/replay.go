package opinion

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/tla/smt/internal/checker"
)

// step is a step of a certificate, with terms in SMT-LIB.
type step struct {
	// quantifier counts the quantifiers before it in the script. If it is -1, the
	// step declares the one term as any element of sort.
	quantifier int
	sort       string
	skolem     bool
	free       map[string]string // by the names of the variables
	terms      []string          // for the bound variables
}

// replay returns the names of the assertions that a certificate uses, and its steps.
func replay(script, certificate string) (names []string, steps []step, err error) {
	if err := checker.Check(script, certificate); err != nil {
		return nil, nil, err
	}
	s, _ := checker.Parse(script) // Check has parsed it
	p, end := checker.NewProblem(s), strings.LastIndexByte(certificate, ';')
	for _, name := range slices.Sorted(maps.Keys(s.SortOf)) {
		if sort := s.SortOf[name]; sort != checker.Bool {
			steps = append(steps, step{quantifier: -1, sort: name, terms: texts(p, p.Terms[sort][:1])})
		}
	}
	names = strings.Fields(certificate[:end])
	for _, name := range names {
		p.Assert(name)
	}
	quantifiers := slices.DeleteFunc(slices.Clone(s.Symbols), func(f *checker.Symbol) bool { return f.Op != checker.Forall })
	for _, text := range strings.Fields(certificate[end+1:]) {
		number, list, isInstance := strings.Cut(text, ":")
		q := at(p.Quantifiers, number)
		node, terms := p.Nodes[q], []checker.Ref(nil)
		if isInstance {
			for i, number := range strings.Split(list, ",") {
				terms = append(terms, at(p.Terms[node.Bound[i].Sort], number))
			}
			p.Instantiate(q, terms)
		} else {
			_, terms = p.Skolemize(q)
		}
		free := map[string]string{}
		for i, text := range texts(p, node.Args) {
			free[node.Free[i].Name] = text
		}
		steps = append(steps, step{quantifier: slices.Index(quantifiers, node.Symbol), skolem: !isInstance, free: free, terms: texts(p, terms)})
	}
	return names, steps, nil
}

// at returns an element by a number that Check has accepted.
func at(list []checker.Ref, number string) checker.Ref {
	i, _ := strconv.Atoi(number)
	return list[i]
}

func texts(p *checker.Problem, terms []checker.Ref) (all []string) {
	for _, r := range terms {
		if n := p.Nodes[r]; n.Op == checker.Variable {
			all = append(all, fmt.Sprint("c!", r))
		} else {
			all = append(all, application(n.Name, texts(p, n.Args)))
		}
	}
	return all
}
