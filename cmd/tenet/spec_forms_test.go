package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/tlc"
)

func TestSpecCheckAsTLCUsersCallIt(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv(tlc.JarVariable, "none")
	module := func(name, body string) string {
		return "---- MODULE " + name + " ----\nEXTENDS Naturals, Sequences, TLC, Json\nVARIABLE n\nInit == n = 0\nNext == n < 3 /\\ n' = n + 1\n" + body + "\n====\n"
	}
	const model = "INIT Init NEXT Next\n"
	const passing = model + "CHECK_DEADLOCK FALSE\n"
	for file, text := range map[string]string{
		"A.tla": module("A", "Ends == <>(n = 3)"), "A.cfg": model, "m/B.cfg": "\ufeff" + passing, "m/Live.cfg": passing + "PROPERTY Ends",
		"m/MC.tla": "---- MODULE MC ----\nEXTENDS A\n====\n", "m/Bare.tla": module("Bare", ""),
		"One.tla": module("One", `ASSUME TLCGet("config").worker = 1`) + "---- CONFIG One ----\n" + passing + "====\n",
		"Log.tla": module("Log", `Agrees == n > 0 => ndJsonDeserialize("log")[n].n = n`), "Log.cfg": model + "INVARIANT Agrees",
		"log":   `{"n": 1}` + "\n" + `{"n": 2}` + "\n" + `{"n": 4}`,
		"P.tla": module("P", "(* --algorithm P begin skip end algorithm *)"), "P.cfg": "SPECIFICATION Spec",
		"Q.tla": module("Q", "(* --algorithm Q begin n := 5 end algorithm *)\n\\* BEGIN TRANSLATION\nF == 1\n\\* END TRANSLATION"), "Q.cfg": passing,
	} {
		require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o700))
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	}
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"A.tla", 11, "Deadlock"},
		{"-workers auto -deadlock A", 0, "4 distinct states"},
		{"-config m/B A.tla -fp 3 -Xmx1g", 0, "-fp 3 has no effect"},
		{"-config m/Live.cfg A.tla", 13, "VIOLATION: Ends"},
		{"-config B.cfg m/MC.tla", 0, "4 distinct states"},
		{"--module A.tla m/B.cfg", 0, "4 distinct states"},
		{"-simulate num=7 -depth 2 -seed -1 A.tla", 0, "7 random walks from seed 18446744073709551615"},
		{"-simulate A.tla", 11, "Deadlock"},
		{"One.tla", 0, "4 distinct states"},
		{"Log.tla", 12, "n = 3"},
		{"P.tla", 151, "has no translation; translate it with: java -cp tla2tools.jar pcal.trans"},
		{"Q.tla", 0, "warning: Q.tla:6: the PlusCal algorithm has changed"},
		{"m/Bare.tla", 255, "has no configuration"},
		{"-dfid 5 A.tla", exitUsage, "-dfid is not supported"},
		{"-simulate file=x,num=1 A.tla", exitUsage, "expected only num=N"},
		{"-wrokers 1 A.tla", exitUsage, "unknown option -wrokers"},
		{"-config m/B.cfg A.cfg", exitUsage, "two configurations"},
		{"--serve 127.0.0.1:1 A.cfg", exitUsage, "needs --engine tlc"},
	} {
		code, out, errs := tenet(t, "", strings.Fields("spec check "+c.args)...)
		require.Equal(t, c.code, code, "%s: %s%s", c.args, out, errs)
		require.Contains(t, out+errs, c.want, c.args)
	}
}
