<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="testsets/walkthrough.csv" time="1.145" tests="109" failures="0" errors="0">
 <testsuite name="Set 1: a transfer across clusters" tests="33" failures="0" errors="0" skipped="0" time="0.232" timestamp="2027-01-05T17:59:46">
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
  <testcase name="all balances follow from the answers" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the money of c1 adds up" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the money of c2 adds up" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the money of c3 adds up" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the money of the bank adds up" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the live nodes of c1 agree" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the live nodes of c2 agree" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the live nodes of c3 agree" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="no balance is negative" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="n1 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="n2 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="n3 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="n4 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="n5 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="n6 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="n7 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="n8 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="n9 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="reads return the balances that the nodes report" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="one order of the commands explains all answers" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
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
 <testsuite name="Set 2: the receiver&#39;s cluster has no majority" tests="36" failures="0" errors="0" skipped="0" time="0.545" timestamp="2027-01-05T17:59:46">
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
  <testcase name="all balances follow from the answers" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the money of c1 adds up" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the money of c2 adds up" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the money of c3 adds up" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the money of the bank adds up" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the live nodes of c1 agree" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the live nodes of c2 agree" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the live nodes of c3 agree" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="no balance is negative" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="n1 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="n2 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="n3 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="n4 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="n5 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="n7 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="n8 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="n9 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="reads return the balances that the nodes report" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="one order of the commands explains all answers" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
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
 <testsuite name="Set 3: transfers that lack the money" tests="40" failures="0" errors="0" skipped="0" time="0.220" timestamp="2027-01-05T17:59:46">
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
  <testcase name="all balances follow from the answers" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the money of c1 adds up" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the money of c2 adds up" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the money of c3 adds up" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the money of the bank adds up" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the live nodes of c1 agree" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the live nodes of c2 agree" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the live nodes of c3 agree" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="no balance is negative" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="n1 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="n2 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="n3 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="n4 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="n5 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="n6 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="n7 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="n8 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="n9 has no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="reads return the balances that the nodes report" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="one order of the commands explains all answers" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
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
