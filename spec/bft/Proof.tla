-------------------------------- MODULE Proof --------------------------------
(* Simplex is safe for any nodes, faulty nodes, views and blocks, provided    *)
(* that any two quorums share a correct node.                                 *)
EXTENDS Simplex

Voted(v, b) == \E n \in Node : <<v, b>> \in notarize[n]

\* The structure of chains, which does not depend on votes.
ChainsDescend ==
  \A <<v, b, u, a>> \in chain :
    /\ <<v, b, v, b>> \in chain /\ <<u, a, u, a>> \in chain
    /\ u <= v /\ (u = v => a = b)
ParentsExist ==
  \A <<v, b, p, a>> \in parent : p < v /\ <<v, b, p, a>> \in chain
ChainsFollowParents ==
  \A <<v, b, p, a>> \in parent, <<u, c>> \in Block :
    u < v => (<<v, b, u, c>> \in chain <=> <<p, a, u, c>> \in chain)
ChainsArePrefixes ==
  \A <<v, b, u, a>> \in chain, <<t, c>> \in Block :
    t <= u => (<<v, b, t, c>> \in chain <=> <<u, a, t, c>> \in chain)

OneVote == \A n \in Node : \A <<u, a>> \in notarize[n], <<v, b>> \in notarize[n] : u = v => a = b
NotBoth == \A n \in Node : \A <<v, b>> \in finalize[n] : v \notin nullify[n]
FinalIsNotarized == \A n \in Node : \A <<v, b>> \in finalize[n] : Notarized(v, b)

\* A block with a vote leaves out only notarized blocks of nullified views.
NothingIsSkipped ==
  \A <<v, b>> \in Block, <<u, a>> \in Block :
    Voted(v, b) /\ Notarized(u, a) /\ u < v => <<v, b, u, a>> \in chain \/ Nullified(u)
\* The inductive form of that: each earlier view was nullified or notarized.
ViewsAreJustified ==
  \A <<v, b>> \in Block, u \in View :
    Voted(v, b) /\ u < v =>
      Nullified(u) \/ \E a \in Digest : Notarized(u, a) /\ <<v, b, u, a>> \in chain
VotedExists == \A <<v, b>> \in Block : Voted(v, b) => <<v, b, v, b>> \in chain

OneNotarized ==
  \A v \in View, a, b \in Digest : Notarized(v, a) /\ Notarized(v, b) => a = b
FinalizedIsAlone ==
  \A <<v, b>> \in Block : Finalized(v, b) => Notarized(v, b) /\ Voted(v, b) /\ ~Nullified(v)
FinalizedAreChained ==
  \A <<u, a>> \in Block, <<v, b>> \in Block :
    Finalized(u, a) /\ Finalized(v, b) /\ u <= v => <<v, b, u, a>> \in chain

LogsAreFinalized ==
  \A n \in Node : \A <<u, a>> \in log[n] :
    \E <<v, b>> \in Block : Finalized(v, b) /\ <<v, b, u, a>> \in chain
LogsAreClosed ==
  \A n \in Node, <<v, b, u, a>> \in chain : <<v, b>> \in log[n] => <<u, a>> \in log[n]

THEOREM OneVote => OneNotarized
THEOREM NotBoth /\ FinalIsNotarized => FinalizedIsAlone
THEOREM ViewsAreJustified /\ OneNotarized => NothingIsSkipped
THEOREM NothingIsSkipped /\ FinalizedIsAlone /\ OneNotarized /\ VotedExists => FinalizedAreChained
THEOREM FinalizedAreChained /\ LogsAreFinalized /\ LogsAreClosed
        /\ ChainsDescend /\ ChainsArePrefixes => Agreement

THEOREM ChainsDescend /\ Next => ChainsDescend'
THEOREM ChainsDescend /\ Next => ParentsExist'
THEOREM ChainsDescend /\ ParentsExist /\ Next => ChainsFollowParents'
THEOREM ChainsDescend /\ ParentsExist /\ ChainsFollowParents /\ Next => ChainsArePrefixes'
THEOREM OneVote /\ Next => OneVote'
THEOREM NotBoth /\ Next => NotBoth'
THEOREM FinalIsNotarized /\ Next => FinalIsNotarized'
THEOREM ChainsDescend /\ ParentsExist /\ Next => VotedExists'
THEOREM ParentsExist /\ ChainsFollowParents /\ Next => ViewsAreJustified'
THEOREM ChainsDescend /\ ChainsArePrefixes /\ Next => LogsAreFinalized'
THEOREM ChainsDescend /\ ParentsExist /\ ChainsFollowParents /\ ChainsArePrefixes
        /\ LogsAreFinalized /\ Next => LogsAreClosed'
=============================================================================
