---------------------------- MODULE MCOwnBranch -----------------------------
\* The coordinator is the participant, and is asked for its horizon while it writes its commit.
EXTENDS PaxosCommit

MCScope == <<{1}>>
MCCut == {}
=============================================================================
