package tla_test

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla"
)

func TestSpecificationsReadFiles(t *testing.T) {
	files := fstest.MapFS{}
	for name, text := range map[string]string{
		"s/M.tla": "---- MODULE M ----\nEXTENDS Json, CSV, IOUtils\n====\n", "s/M.cfg": "",
		"a.json": "\ufeff{\"b\": [1, true, \"x\"],\n\"a\": null}", "s/log": "1\r\n\r\n2.5\n{}", "bad": "1\n[2,\n", "big": "1e30", "t.csv": "1|x\n2|\n",
		"twice": `[{"a": 1, "a": 2}]`, "once": `[{"a:": "\":"}]`, "latin": "\"\xe9\"", "empty": "\n",
	} {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	m, err := tla.Load(files, "s/M.cfg")
	require.NoError(t, err)
	for expr, want := range map[string]string{
		`JsonDeserialize("./a.json")`:                                 `[a |-> null, b |-> <<1, TRUE, "x">>]`,
		`ndJsonDeserialize("log")`:                                    `<<1, 2, <<>>>>`,
		`CSVRead(<<"n", "a">>, "|", "t.csv")`:                         `<<[a |-> "x", n |-> "1"], [a |-> "", n |-> "2"]>>`,
		`<<CSVRecords("t.csv"), CSVRecords("none")>>`:                 `<<2, 0>>`,
		`Deserialize("big", [format |-> "TXT", charset |-> "UTF-8"])`: `[exitValue |-> 0, stderr |-> "", stdout |-> "1e30"]`,
		`ndJsonDeserialize("bad")`:                                    "cannot read bad: line 2: expected one JSON value",
		`JsonDeserialize("bad")`:                                      "cannot read bad: line 2: expected one JSON value",
		`JsonDeserialize("big")`:                                      "too large",
		`JsonDeserialize("twice")`:                                    `<<[a |-> 2]>>`,
		`JsonDeserialize("once")[1]["a:"]`:                            `"\":"`,
		`ndJsonDeserialize("empty")`:                                  `<<>>`,
		`ndJsonDeserialize("latin")`:                                  "not UTF-8",
		`IOEnv.NoSuchVariable`:                                        "the environment (IOEnv) has no field NoSuchVariable",
		`JsonDeserialize("s")`:                                        "not a regular file",
		`ndJsonDeserialize("none")`:                                   "does not exist",
		`CSVRead(<<"n">>, "|", "t.csv")`:                              "line 1: 2 columns, expected 1",
		`JsonSerialize("a.json", 1)`:                                  "cannot write files",
	} {
		if v, err := m.Evaluate(expr); err != nil {
			require.ErrorContains(t, err, want, expr)
		} else {
			require.Equal(t, want, v.String(), expr)
		}
	}
	require.Len(t, m.Program.FileWarnings(), 4, "the fraction, the missing CSV file, the repeated key and the empty file")
}
