package workload

import "github.com/tenet-go/tenet/linearizability/history"

// echo checks Maelstrom's echo workload: each response is a map whose :echo is
// the request. Unlike Maelstrom, it accepts requests that got no response.
var echo = check{
	name:        "echo",
	description: "every response repeats its request in the field echo",
	functions:   []string{"echo"},
	untimed:     true,
	judge:       judgeEcho,
}

func judgeEcho(r *run) error {
	acknowledged := r.completed("echo")
	r.count("attempted", len(r.ops))
	r.count("acknowledged", len(acknowledged))
	for _, i := range acknowledged {
		op := r.op(i)
		if op.Output == op.Input && op.Output.Kind() != history.KindMap {
			return r.errorf(i, "echo: expected the whole response, a map with the field echo, found %s", brief(op.Output))
		}
		got, found := r.result(i).Lookup(history.Keyword("echo"))
		if !found {
			got, found = op.Output.Lookup(history.String("echo"))
		}
		if !found || got != op.Input {
			r.find("wrong-echo", []int32{i}, "%s sent %s, but received %s", r.name(i), brief(op.Input), brief(op.Output))
		}
	}
	return nil
}
