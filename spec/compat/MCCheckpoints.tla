---------------------------- MODULE MCCheckpoints ---------------------------
\* Ordinary snapshots, before and after a restore.
EXTENDS Seal
=============================================================================
