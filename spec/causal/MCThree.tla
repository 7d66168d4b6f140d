------------------------------- MODULE MCThree ------------------------------
\* Node 3 gets pushes, logs and images from both others.
EXTENDS CausalProperties

MCOps == <<Op(1, 1, "put", 1), Op(1, 2, "put", 2)>>
MCLinks == {<<1, 2>>, <<1, 3>>, <<2, 1>>, <<2, 3>>, <<3, 1>>, <<3, 2>>}
MCGossips == {<<3, 1>>, <<3, 2>>}
=============================================================================
