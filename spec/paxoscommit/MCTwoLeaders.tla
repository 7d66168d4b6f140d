---------------------------- MODULE MCTwoLeaders ----------------------------
\* Two leaders of higher ballots at three acceptors.
EXTENDS PaxosCommit

MCScope == <<{1}>>
MCCut == {<<1, 3>>}
=============================================================================
