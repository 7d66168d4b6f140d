------------------------------- MODULE MCWindow -----------------------------
\* Two commands in turn: the second acknowledges the first.
EXTENDS Command
=============================================================================
