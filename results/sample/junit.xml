<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="testsets/walkthrough.csv" time="1.151" tests="109" failures="0" errors="0">
 <testsuite name="Set 1: a transfer across clusters" tests="33" failures="0" errors="0" skipped="0" time="0.248" timestamp="2027-01-05T03:26:19">
  <properties>
   <property name="testset" value="testsets/walkthrough.csv"></property>
   <property name="verdict" value="pass"></property>
   <property name="score" value="10"></property>
   <property name="max_score" value="10"></property>
   <property name="containment" value="none: the nodes had the rights of the user who ran them"></property>
   <property name="bank" value="reference server (bin/server)"></property>
   <property name="setting" value="9 nodes in 3 clusters, 9000 items with a balance of 10; reference server (bin/server); strict rules; order conflict, fault pause"></property>
   <property name="title of set 1" value="a transfer across clusters"></property>
  </properties>
  <testcase name="invariant balance every item" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="invariant money c1" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="invariant money c2" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="invariant money c3" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="invariant money total" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="invariant agreement c1" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="invariant agreement c2" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="invariant agreement c3" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="invariant overdraft every item" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="invariant clean end n1" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="invariant clean end n2" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="invariant clean end n3" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="invariant clean end n4" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="invariant clean end n5" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="invariant clean end n6" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="invariant clean end n7" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="invariant clean end n8" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="invariant clean end n9" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="invariant claims nodes" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="invariant serialisable history" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="oracle outcome line:2" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="oracle balance c1" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="oracle balance c2" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="expected outcome (1001, 3001, 10)" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="expected balance 1001@n1" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="expected balance 1001@n2" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="expected balance 1001@n3" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="expected balance 3001@n4" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="expected balance 3001@n5" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="expected balance 3001@n6" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="expected views c1" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="expected views c2" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="expected views c3" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
 </testsuite>
 <testsuite name="Set 2: the receiver&#39;s cluster has no majority" tests="36" failures="0" errors="0" skipped="0" time="0.545" timestamp="2027-01-05T03:26:19">
  <properties>
   <property name="testset" value="testsets/walkthrough.csv"></property>
   <property name="verdict" value="pass"></property>
   <property name="score" value="11"></property>
   <property name="max_score" value="11"></property>
   <property name="containment" value="none: the nodes had the rights of the user who ran them"></property>
   <property name="bank" value="reference server (bin/server)"></property>
   <property name="setting" value="9 nodes in 3 clusters, 9000 items with a balance of 10; reference server (bin/server); strict rules; order conflict, fault pause"></property>
   <property name="title of set 2" value="the receiver&#39;s cluster has no majority"></property>
  </properties>
  <testcase name="invariant balance every item" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="invariant money c1" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="invariant money c2" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="invariant money c3" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="invariant money total" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="invariant agreement c1" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="invariant agreement c2" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="invariant agreement c3" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="invariant overdraft every item" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="invariant clean end n1" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="invariant clean end n2" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="invariant clean end n3" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="invariant clean end n4" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="invariant clean end n5" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="invariant clean end n7" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="invariant clean end n8" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="invariant clean end n9" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="invariant claims nodes" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="invariant serialisable history" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="oracle outcome line:3" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="oracle value line:4" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="oracle value line:6" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="oracle outcome line:7" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="oracle balance c1" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="oracle balance c2" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="expected outcome (1001, 3001, 10)" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="expected value (1001)" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="expected value (3001)" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="expected balance 1001@n1" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="expected balance 1001@n2" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="expected balance 1001@n3" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="expected balance 3001@n4" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="expected balance 3001@n5" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="expected balance 3001@n6" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="expected views c1" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="expected views c3" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
 </testsuite>
 <testsuite name="Set 3: transfers that lack the money" tests="40" failures="0" errors="0" skipped="0" time="0.221" timestamp="2027-01-05T03:26:19">
  <properties>
   <property name="testset" value="testsets/walkthrough.csv"></property>
   <property name="verdict" value="pass"></property>
   <property name="score" value="11"></property>
   <property name="max_score" value="11"></property>
   <property name="containment" value="none: the nodes had the rights of the user who ran them"></property>
   <property name="bank" value="reference server (bin/server)"></property>
   <property name="setting" value="9 nodes in 3 clusters, 9000 items with a balance of 10; reference server (bin/server); strict rules; order conflict, fault pause"></property>
   <property name="title of set 3" value="transfers that lack the money"></property>
  </properties>
  <testcase name="invariant balance every item" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="invariant money c1" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="invariant money c2" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="invariant money c3" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="invariant money total" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="invariant agreement c1" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="invariant agreement c2" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="invariant agreement c3" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="invariant overdraft every item" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="invariant clean end n1" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="invariant clean end n2" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="invariant clean end n3" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="invariant clean end n4" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="invariant clean end n5" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="invariant clean end n6" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="invariant clean end n7" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="invariant clean end n8" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="invariant clean end n9" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="invariant claims nodes" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="invariant serialisable history" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="oracle outcome line:8" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="oracle outcome line:9" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="oracle outcome line:10" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="oracle value line:11" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="oracle value line:12" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="oracle outcome line:13" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="oracle balance c1" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="oracle balance c2" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="oracle balance c3" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="expected outcome (1001, 3001, 101)" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="expected outcome (3001, 1001, 50)" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="expected outcome (3001, 5001, 1)" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="expected value (1001)" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="expected value (3001)" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="expected balance 1001" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="expected balance 3001" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="expected balance 5001" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="expected views c1" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="expected views c2" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="expected views c3" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
 </testsuite>
</testsuites>
