// SPDX-License-Identifier: Apache-2.0

/// The fields that several of Kubernetes' components have alike; ``Schema/Field`` has the notation.
enum ComponentFields {
    static let rows = """
        kubeAPIServer kubeControllerManager kubeScheduler kubeProxy = the component's own
            cpuLimit quantity elsewhere rule=cpu = no limit # Limits the CPU time of each of the component's pods.
            extraArgs map elsewhere = none # Passes any other flags to the component, by their names without dashes.
            logLevel int --v # Sets how much the component logs.
            memoryLimit quantity elsewhere rule=memory = no limit # Limits the memory of each of the component's pods.
            memoryRequest quantity elsewhere rule=memory = none # Sets the memory that is reserved for each of the component's pods.
        kubeAPIServer kubeControllerManager kubeScheduler = the component's own
            featureGates map --feature-gates rule=truth keys=gate shown # Turns features of the component on or off.
            enableContentionProfiling bool --contention-profiling # Adds the waits for locks to the profiles, if enableProfiling is set.
            enableProfiling bool --profiling = `false` # Serves Go's profiles below /debug/pprof.
            logFormat text --logging-format oneOf=text|json # Chooses text or json for the component's log.
        """
}
