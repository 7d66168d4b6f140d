package feedback

import "flag"

// NoMinimizing keeps the fuzzer from minimizing inputs, unless -fuzzminimizetime is
// given. With many new inputs, that would take nearly all of its time.
func NoMinimizing() { setByDefault(flag.CommandLine, "test.fuzzminimizetime", "0x") }

// setByDefault sets a flag that was not given.
func setByDefault(flags *flag.FlagSet, name, value string) {
	given := flags.Lookup(name) == nil
	flags.Visit(func(f *flag.Flag) { given = given || f.Name == name })
	if !given {
		_ = flags.Set(name, value) // on an error, the fuzzer is only slower
	}
}
