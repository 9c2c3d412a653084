package io.reactorraft.internal.discovery;

/** What an instance knows across its memberships. Each component says on which threads it may be used. */
record InstanceRecords(
        Listing listing, Waivers waivers, Readiness readiness, KeptMachines machines, Reports reports, GroupGap gap) {

    static InstanceRecords of(Instance instance) {
        Listing listing = new Listing(instance);
        Readiness readiness = new Readiness(instance, listing);
        return new InstanceRecords(
                listing,
                new Waivers(instance, listing),
                readiness,
                new KeptMachines(instance),
                new Reports(instance, listing, readiness),
                new GroupGap());
    }
}
