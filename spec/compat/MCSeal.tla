------------------------------- MODULE MCSeal -------------------------------
\* One restore and one command, under four leaders.
EXTENDS Seal
=============================================================================
