package io.reactorraft.simulation.sleep;
public final class Max {
  public static final java.util.Map<String,java.util.TreeMap<Long,Integer>> M = new java.util.TreeMap<>();
  static void note(String f,long v,long lim){ int i=f.indexOf(" of "); if(f.startsWith("gives")) f=f.substring(0,f.lastIndexOf(" of ")); M.computeIfAbsent(f+" /"+lim,k->new java.util.TreeMap<>()).merge(v,1,Integer::sum);}
}
