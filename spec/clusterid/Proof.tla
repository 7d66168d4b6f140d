------------------------------- MODULE Proof --------------------------------
(***************************************************************************)
(* The lemmas that make the properties of Creation inductive:              *)
(*                                                                         *)
(*     tenet spec prove spec/clusterid/Proof.cfg                           *)
(***************************************************************************)
EXTENDS Creation

OwnDisks == \A n \in Node : Owner[disk[n]] = n

\* The history of an init has all members that are empty now.
EmptyIsRecorded == \A r \in started, m \in Empty \cap Member : disk[m] \in wasEmpty[r]

\* A survey has one answer from each of some other nodes.
OneAnswerEach == \A n \in Node : OnePerNode(heard[n]) /\ \A d \in heard[n] : Owner[d] # n

\* A survey for an init has begun after that init.
AnswersAreRecent ==
    \A n \in Node, r \in Run : caller[n] = r => r \in started /\ heard[n] \subseteq wasEmpty[r]

RequestIsAccepted ==
    \A n \in Node : request[n] # {} => caller[n] \in Run /\ request[n] = accepted[caller[n]]

AcceptedIsComplete ==
    \A r \in Run : accepted[r] # {} =>
        /\ r \in started
        /\ accepted[r] \subseteq wasEmpty[r]
        /\ HasAllMembers(accepted[r])
        /\ OnePerNode(accepted[r])

OnlyMembersAreRecorded == \A r \in Run : \A d \in wasEmpty[r] : Owner[d] \in Member

StoredIsAccepted == \A d \in Stored : creator[d] \in Run /\ cluster[d] = accepted[creator[d]]

MemberIsInItsID == \A d \in Stored : Owner[d] \in Member => d \in cluster[d]

THEOREM StoredIsAccepted => OneClusterPerInit
THEOREM StoredIsAccepted /\ AcceptedIsComplete => OnlyAnInitCreates
THEOREM StoredIsAccepted /\ AcceptedIsComplete => AllMembersWereEmpty
THEOREM StoredIsAccepted /\ AcceptedIsComplete /\ OnlyMembersAreRecorded => SameDisksSameCluster
THEOREM StoredIsAccepted /\ AcceptedIsComplete /\ MemberIsInItsID => OneDirectoryPerMember
=============================================================================
