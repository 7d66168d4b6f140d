---------------------------- MODULE MCDuplicates ----------------------------
\* A network that duplicates requests. NotAppliedIsTrue does not hold.
EXTENDS Command
=============================================================================
