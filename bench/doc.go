// Package bench compares history checking with Porcupine, AWDIT and Elle, for
// Tenet's own tests. README.md has the commands, and the published results.
package bench
