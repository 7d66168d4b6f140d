---------------------------- MODULE MCTwoCommands ---------------------------
\* Two concurrent commands, which acknowledge each other.
EXTENDS Command
=============================================================================
