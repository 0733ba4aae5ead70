// Written by list-kubernetes-fields. Do not edit.
//
// Derived from github.com/kubernetes/api and github.com/kubernetes/apimachinery.
// Copyright The Kubernetes Authors. Licensed under the Apache License, Version 2.0.

let kubernetesFieldList = """
  admissionregistration.v1.ApplyConfiguration
  1 expression string omitempty
  admissionregistration.v1.AuditAnnotation
  1 key string
  2 valueExpression string
  admissionregistration.v1.ExpressionWarning
  2 fieldRef string
  3 warning string
  admissionregistration.v1.JSONPatch
  1 expression string omitempty
  admissionregistration.v1.MatchCondition
  1 name string
  2 expression string
  admissionregistration.v1.MatchResources
  1 namespaceSelector meta.v1.LabelSelector
  2 objectSelector meta.v1.LabelSelector
  3 resourceRules admissionregistration.v1.NamedRuleWithOperations list
  4 excludeResourceRules admissionregistration.v1.NamedRuleWithOperations list
  7 matchPolicy string
  admissionregistration.v1.MutatingAdmissionPolicy
  1 metadata meta.v1.ObjectMeta
  2 spec admissionregistration.v1.MutatingAdmissionPolicySpec
  admissionregistration.v1.MutatingAdmissionPolicyBinding
  1 metadata meta.v1.ObjectMeta
  2 spec admissionregistration.v1.MutatingAdmissionPolicyBindingSpec
  admissionregistration.v1.MutatingAdmissionPolicyBindingSpec
  1 policyName string omitempty
  2 paramRef admissionregistration.v1.ParamRef
  3 matchResources admissionregistration.v1.MatchResources
  admissionregistration.v1.MutatingAdmissionPolicySpec
  1 paramKind admissionregistration.v1.ParamKind
  2 matchConstraints admissionregistration.v1.MatchResources
  3 variables admissionregistration.v1.Variable list
  4 mutations admissionregistration.v1.Mutation list
  5 failurePolicy string
  6 matchConditions admissionregistration.v1.MatchCondition list
  7 reinvocationPolicy string omitempty
  admissionregistration.v1.MutatingWebhook
  1 name string
  2 clientConfig admissionregistration.v1.WebhookClientConfig
  3 rules admissionregistration.v1.RuleWithOperations list
  4 failurePolicy string
  5 namespaceSelector meta.v1.LabelSelector
  6 sideEffects string null
  7 timeoutSeconds int32
  8 admissionReviewVersions string list null
  9 matchPolicy string
  10 reinvocationPolicy string
  11 objectSelector meta.v1.LabelSelector
  12 matchConditions admissionregistration.v1.MatchCondition list
  admissionregistration.v1.MutatingWebhookConfiguration
  1 metadata meta.v1.ObjectMeta
  2 webhooks admissionregistration.v1.MutatingWebhook list
  admissionregistration.v1.Mutation
  2 patchType string
  3 applyConfiguration admissionregistration.v1.ApplyConfiguration
  4 jsonPatch admissionregistration.v1.JSONPatch
  admissionregistration.v1.NamedRuleWithOperations
  1 resourceNames string list
  2 - admissionregistration.v1.RuleWithOperations inline
  admissionregistration.v1.ParamKind
  1 apiVersion string omitempty
  2 kind string omitempty
  admissionregistration.v1.ParamRef
  1 name string omitempty
  2 namespace string omitempty
  3 selector meta.v1.LabelSelector
  4 parameterNotFoundAction string
  admissionregistration.v1.Rule
  1 apiGroups string list
  2 apiVersions string list
  3 resources string list
  4 scope string
  admissionregistration.v1.RuleWithOperations
  1 operations string list
  2 - admissionregistration.v1.Rule inline
  admissionregistration.v1.ServiceReference
  1 namespace string
  2 name string
  3 path string
  4 port int32
  admissionregistration.v1.TypeChecking
  1 expressionWarnings admissionregistration.v1.ExpressionWarning list
  admissionregistration.v1.ValidatingAdmissionPolicy
  1 metadata meta.v1.ObjectMeta
  2 spec admissionregistration.v1.ValidatingAdmissionPolicySpec
  3 status admissionregistration.v1.ValidatingAdmissionPolicyStatus
  admissionregistration.v1.ValidatingAdmissionPolicyBinding
  1 metadata meta.v1.ObjectMeta
  2 spec admissionregistration.v1.ValidatingAdmissionPolicyBindingSpec
  admissionregistration.v1.ValidatingAdmissionPolicyBindingSpec
  1 policyName string omitempty
  2 paramRef admissionregistration.v1.ParamRef
  3 matchResources admissionregistration.v1.MatchResources
  4 validationActions string list
  admissionregistration.v1.ValidatingAdmissionPolicySpec
  1 paramKind admissionregistration.v1.ParamKind
  2 matchConstraints admissionregistration.v1.MatchResources
  3 validations admissionregistration.v1.Validation list
  4 failurePolicy string
  5 auditAnnotations admissionregistration.v1.AuditAnnotation list
  6 matchConditions admissionregistration.v1.MatchCondition list
  7 variables admissionregistration.v1.Variable list
  admissionregistration.v1.ValidatingAdmissionPolicyStatus
  1 observedGeneration int64 omitempty
  2 typeChecking admissionregistration.v1.TypeChecking
  3 conditions meta.v1.Condition list
  admissionregistration.v1.ValidatingWebhook
  1 name string
  2 clientConfig admissionregistration.v1.WebhookClientConfig
  3 rules admissionregistration.v1.RuleWithOperations list
  4 failurePolicy string
  5 namespaceSelector meta.v1.LabelSelector
  6 sideEffects string null
  7 timeoutSeconds int32
  8 admissionReviewVersions string list null
  9 matchPolicy string
  10 objectSelector meta.v1.LabelSelector
  11 matchConditions admissionregistration.v1.MatchCondition list
  admissionregistration.v1.ValidatingWebhookConfiguration
  1 metadata meta.v1.ObjectMeta
  2 webhooks admissionregistration.v1.ValidatingWebhook list
  admissionregistration.v1.Validation
  1 expression string
  2 message string omitempty
  3 reason string
  4 messageExpression string omitempty
  admissionregistration.v1.Variable
  1 name string
  2 expression string
  admissionregistration.v1.WebhookClientConfig
  1 service admissionregistration.v1.ServiceReference
  2 caBundle bytes omitempty
  3 url string
  admissionregistration.v1beta1.ApplyConfiguration
  1 expression string omitempty
  admissionregistration.v1beta1.AuditAnnotation
  1 key string
  2 valueExpression string
  admissionregistration.v1beta1.ExpressionWarning
  2 fieldRef string
  3 warning string
  admissionregistration.v1beta1.JSONPatch
  1 expression string omitempty
  admissionregistration.v1beta1.MatchCondition
  1 name string
  2 expression string
  admissionregistration.v1beta1.MatchResources
  1 namespaceSelector meta.v1.LabelSelector
  2 objectSelector meta.v1.LabelSelector
  3 resourceRules admissionregistration.v1beta1.NamedRuleWithOperations list
  4 excludeResourceRules admissionregistration.v1beta1.NamedRuleWithOperations list
  7 matchPolicy string
  admissionregistration.v1beta1.MutatingAdmissionPolicy
  1 metadata meta.v1.ObjectMeta
  2 spec admissionregistration.v1beta1.MutatingAdmissionPolicySpec
  admissionregistration.v1beta1.MutatingAdmissionPolicyBinding
  1 metadata meta.v1.ObjectMeta
  2 spec admissionregistration.v1beta1.MutatingAdmissionPolicyBindingSpec
  admissionregistration.v1beta1.MutatingAdmissionPolicyBindingSpec
  1 policyName string omitempty
  2 paramRef admissionregistration.v1beta1.ParamRef
  3 matchResources admissionregistration.v1beta1.MatchResources
  admissionregistration.v1beta1.MutatingAdmissionPolicySpec
  1 paramKind admissionregistration.v1beta1.ParamKind
  2 matchConstraints admissionregistration.v1beta1.MatchResources
  3 variables admissionregistration.v1beta1.Variable list
  4 mutations admissionregistration.v1beta1.Mutation list
  5 failurePolicy string
  6 matchConditions admissionregistration.v1beta1.MatchCondition list
  7 reinvocationPolicy string omitempty
  admissionregistration.v1beta1.MutatingWebhook
  1 name string
  2 clientConfig admissionregistration.v1beta1.WebhookClientConfig
  3 rules admissionregistration.v1.RuleWithOperations list
  4 failurePolicy string
  5 namespaceSelector meta.v1.LabelSelector
  6 sideEffects string
  7 timeoutSeconds int32
  8 admissionReviewVersions string list
  9 matchPolicy string
  10 reinvocationPolicy string
  11 objectSelector meta.v1.LabelSelector
  12 matchConditions admissionregistration.v1beta1.MatchCondition list
  admissionregistration.v1beta1.MutatingWebhookConfiguration
  1 metadata meta.v1.ObjectMeta
  2 webhooks admissionregistration.v1beta1.MutatingWebhook list
  admissionregistration.v1beta1.Mutation
  2 patchType string
  3 applyConfiguration admissionregistration.v1beta1.ApplyConfiguration
  4 jsonPatch admissionregistration.v1beta1.JSONPatch
  admissionregistration.v1beta1.NamedRuleWithOperations
  1 resourceNames string list
  2 - admissionregistration.v1.RuleWithOperations inline
  admissionregistration.v1beta1.ParamKind
  1 apiVersion string omitempty
  2 kind string omitempty
  admissionregistration.v1beta1.ParamRef
  1 name string omitempty
  2 namespace string omitempty
  3 selector meta.v1.LabelSelector
  4 parameterNotFoundAction string
  admissionregistration.v1beta1.ServiceReference
  1 namespace string
  2 name string
  3 path string
  4 port int32
  admissionregistration.v1beta1.TypeChecking
  1 expressionWarnings admissionregistration.v1beta1.ExpressionWarning list
  admissionregistration.v1beta1.ValidatingAdmissionPolicy
  1 metadata meta.v1.ObjectMeta
  2 spec admissionregistration.v1beta1.ValidatingAdmissionPolicySpec
  3 status admissionregistration.v1beta1.ValidatingAdmissionPolicyStatus
  admissionregistration.v1beta1.ValidatingAdmissionPolicyBinding
  1 metadata meta.v1.ObjectMeta
  2 spec admissionregistration.v1beta1.ValidatingAdmissionPolicyBindingSpec
  admissionregistration.v1beta1.ValidatingAdmissionPolicyBindingSpec
  1 policyName string omitempty
  2 paramRef admissionregistration.v1beta1.ParamRef
  3 matchResources admissionregistration.v1beta1.MatchResources
  4 validationActions string list
  admissionregistration.v1beta1.ValidatingAdmissionPolicySpec
  1 paramKind admissionregistration.v1beta1.ParamKind
  2 matchConstraints admissionregistration.v1beta1.MatchResources
  3 validations admissionregistration.v1beta1.Validation list
  4 failurePolicy string
  5 auditAnnotations admissionregistration.v1beta1.AuditAnnotation list
  6 matchConditions admissionregistration.v1beta1.MatchCondition list
  7 variables admissionregistration.v1beta1.Variable list
  admissionregistration.v1beta1.ValidatingAdmissionPolicyStatus
  1 observedGeneration int64 omitempty
  2 typeChecking admissionregistration.v1beta1.TypeChecking
  3 conditions meta.v1.Condition list
  admissionregistration.v1beta1.ValidatingWebhook
  1 name string
  2 clientConfig admissionregistration.v1beta1.WebhookClientConfig
  3 rules admissionregistration.v1.RuleWithOperations list
  4 failurePolicy string
  5 namespaceSelector meta.v1.LabelSelector
  6 sideEffects string
  7 timeoutSeconds int32
  8 admissionReviewVersions string list
  9 matchPolicy string
  10 objectSelector meta.v1.LabelSelector
  11 matchConditions admissionregistration.v1beta1.MatchCondition list
  admissionregistration.v1beta1.ValidatingWebhookConfiguration
  1 metadata meta.v1.ObjectMeta
  2 webhooks admissionregistration.v1beta1.ValidatingWebhook list
  admissionregistration.v1beta1.Validation
  1 expression string
  2 message string omitempty
  3 reason string
  4 messageExpression string omitempty
  admissionregistration.v1beta1.Variable
  1 name string
  2 expression string
  admissionregistration.v1beta1.WebhookClientConfig
  1 service admissionregistration.v1beta1.ServiceReference
  2 caBundle bytes omitempty
  3 url string
  apps.v1.ControllerRevision
  1 metadata meta.v1.ObjectMeta
  2 data runtime.RawExtension
  3 revision int64
  apps.v1.DaemonSet
  1 metadata meta.v1.ObjectMeta
  2 spec apps.v1.DaemonSetSpec
  3 status apps.v1.DaemonSetStatus
  apps.v1.DaemonSetCondition
  1 type string
  2 status string
  3 lastTransitionTime meta.v1.Time
  4 reason string omitempty
  5 message string omitempty
  apps.v1.DaemonSetSpec
  1 selector meta.v1.LabelSelector null
  2 template core.v1.PodTemplateSpec
  3 updateStrategy apps.v1.DaemonSetUpdateStrategy
  4 minReadySeconds int32 omitempty
  6 revisionHistoryLimit int32
  apps.v1.DaemonSetStatus
  1 currentNumberScheduled int32
  2 numberMisscheduled int32
  3 desiredNumberScheduled int32
  4 numberReady int32
  5 observedGeneration int64 omitempty
  6 updatedNumberScheduled int32 omitempty
  7 numberAvailable int32 omitempty
  8 numberUnavailable int32 omitempty
  9 collisionCount int32
  10 conditions apps.v1.DaemonSetCondition list
  apps.v1.DaemonSetUpdateStrategy
  1 type string omitempty
  2 rollingUpdate apps.v1.RollingUpdateDaemonSet
  apps.v1.Deployment
  1 metadata meta.v1.ObjectMeta
  2 spec apps.v1.DeploymentSpec
  3 status apps.v1.DeploymentStatus
  apps.v1.DeploymentCondition
  1 type string
  2 status string
  4 reason string omitempty
  5 message string omitempty
  6 lastUpdateTime meta.v1.Time
  7 lastTransitionTime meta.v1.Time
  apps.v1.DeploymentSpec
  1 replicas int32
  2 selector meta.v1.LabelSelector null
  3 template core.v1.PodTemplateSpec
  4 strategy apps.v1.DeploymentStrategy
  5 minReadySeconds int32 omitempty
  6 revisionHistoryLimit int32
  7 paused bool omitempty
  9 progressDeadlineSeconds int32
  apps.v1.DeploymentStatus
  1 observedGeneration int64 omitempty
  2 replicas int32 omitempty
  3 updatedReplicas int32 omitempty
  4 availableReplicas int32 omitempty
  5 unavailableReplicas int32 omitempty
  6 conditions apps.v1.DeploymentCondition list
  7 readyReplicas int32 omitempty
  8 collisionCount int32
  9 terminatingReplicas int32
  apps.v1.DeploymentStrategy
  1 type string omitempty
  2 rollingUpdate apps.v1.RollingUpdateDeployment
  apps.v1.ReplicaSet
  1 metadata meta.v1.ObjectMeta
  2 spec apps.v1.ReplicaSetSpec
  3 status apps.v1.ReplicaSetStatus
  apps.v1.ReplicaSetCondition
  1 type string
  2 status string
  3 lastTransitionTime meta.v1.Time
  4 reason string omitempty
  5 message string omitempty
  apps.v1.ReplicaSetSpec
  1 replicas int32
  2 selector meta.v1.LabelSelector null
  3 template core.v1.PodTemplateSpec
  4 minReadySeconds int32 omitempty
  apps.v1.ReplicaSetStatus
  1 replicas int32
  2 fullyLabeledReplicas int32 omitempty
  3 observedGeneration int64 omitempty
  4 readyReplicas int32 omitempty
  5 availableReplicas int32 omitempty
  6 conditions apps.v1.ReplicaSetCondition list
  7 terminatingReplicas int32
  apps.v1.RollingUpdateDaemonSet
  1 maxUnavailable intstr.IntOrString
  2 maxSurge intstr.IntOrString
  apps.v1.RollingUpdateDeployment
  1 maxUnavailable intstr.IntOrString
  2 maxSurge intstr.IntOrString
  apps.v1.RollingUpdateStatefulSetStrategy
  1 partition int32
  2 maxUnavailable intstr.IntOrString
  apps.v1.StatefulSet
  1 metadata meta.v1.ObjectMeta
  2 spec apps.v1.StatefulSetSpec
  3 status apps.v1.StatefulSetStatus
  apps.v1.StatefulSetCondition
  1 type string
  2 status string
  3 lastTransitionTime meta.v1.Time
  4 reason string omitempty
  5 message string omitempty
  apps.v1.StatefulSetOrdinals
  1 start int32
  apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy
  1 whenDeleted string omitempty
  2 whenScaled string omitempty
  apps.v1.StatefulSetSpec
  1 replicas int32
  2 selector meta.v1.LabelSelector null
  3 template core.v1.PodTemplateSpec
  4 volumeClaimTemplates core.v1.PersistentVolumeClaim list
  5 serviceName string
  6 podManagementPolicy string omitempty
  7 updateStrategy apps.v1.StatefulSetUpdateStrategy
  8 revisionHistoryLimit int32
  9 minReadySeconds int32 omitempty
  10 persistentVolumeClaimRetentionPolicy apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy
  11 ordinals apps.v1.StatefulSetOrdinals
  apps.v1.StatefulSetStatus
  1 observedGeneration int64 omitempty
  2 replicas int32
  3 readyReplicas int32 omitempty
  4 currentReplicas int32 omitempty
  5 updatedReplicas int32 omitempty
  6 currentRevision string omitempty
  7 updateRevision string omitempty
  9 collisionCount int32
  10 conditions apps.v1.StatefulSetCondition list
  11 availableReplicas int32
  apps.v1.StatefulSetUpdateStrategy
  1 type string omitempty
  2 rollingUpdate apps.v1.RollingUpdateStatefulSetStrategy
  autoscaling.v1.CrossVersionObjectReference
  1 kind string
  2 name string
  3 apiVersion string omitempty
  autoscaling.v1.HorizontalPodAutoscaler
  1 metadata meta.v1.ObjectMeta
  2 spec autoscaling.v1.HorizontalPodAutoscalerSpec
  3 status autoscaling.v1.HorizontalPodAutoscalerStatus
  autoscaling.v1.HorizontalPodAutoscalerSpec
  1 scaleTargetRef autoscaling.v1.CrossVersionObjectReference
  2 minReplicas int32
  3 maxReplicas int32
  4 targetCPUUtilizationPercentage int32
  autoscaling.v1.HorizontalPodAutoscalerStatus
  1 observedGeneration int64
  2 lastScaleTime meta.v1.Time
  3 currentReplicas int32
  4 desiredReplicas int32
  5 currentCPUUtilizationPercentage int32
  autoscaling.v1.Scale
  1 metadata meta.v1.ObjectMeta
  2 spec autoscaling.v1.ScaleSpec
  3 status autoscaling.v1.ScaleStatus
  autoscaling.v1.ScaleSpec
  1 replicas int32 omitempty
  autoscaling.v1.ScaleStatus
  1 replicas int32
  2 selector string omitempty
  autoscaling.v2.ContainerResourceMetricSource
  1 name string
  2 target autoscaling.v2.MetricTarget
  3 container string
  autoscaling.v2.ContainerResourceMetricStatus
  1 name string
  2 current autoscaling.v2.MetricValueStatus
  3 container string
  autoscaling.v2.CrossVersionObjectReference
  1 kind string
  2 name string
  3 apiVersion string omitempty
  autoscaling.v2.ExternalMetricSource
  1 metric autoscaling.v2.MetricIdentifier
  2 target autoscaling.v2.MetricTarget
  autoscaling.v2.ExternalMetricStatus
  1 metric autoscaling.v2.MetricIdentifier
  2 current autoscaling.v2.MetricValueStatus
  autoscaling.v2.HPAScalingPolicy
  1 type string
  2 value int32
  3 periodSeconds int32
  autoscaling.v2.HPAScalingRules
  1 selectPolicy string
  2 policies autoscaling.v2.HPAScalingPolicy list
  3 stabilizationWindowSeconds int32
  4 tolerance resource.Quantity
  autoscaling.v2.HorizontalPodAutoscaler
  1 metadata meta.v1.ObjectMeta
  2 spec autoscaling.v2.HorizontalPodAutoscalerSpec
  3 status autoscaling.v2.HorizontalPodAutoscalerStatus
  autoscaling.v2.HorizontalPodAutoscalerBehavior
  1 scaleUp autoscaling.v2.HPAScalingRules
  2 scaleDown autoscaling.v2.HPAScalingRules
  autoscaling.v2.HorizontalPodAutoscalerCondition
  1 type string
  2 status string
  3 lastTransitionTime meta.v1.Time
  4 reason string omitempty
  5 message string omitempty
  6 observedGeneration int64
  autoscaling.v2.HorizontalPodAutoscalerSpec
  1 scaleTargetRef autoscaling.v2.CrossVersionObjectReference
  2 minReplicas int32
  3 maxReplicas int32
  4 metrics autoscaling.v2.MetricSpec list
  5 behavior autoscaling.v2.HorizontalPodAutoscalerBehavior
  autoscaling.v2.HorizontalPodAutoscalerStatus
  1 observedGeneration int64
  2 lastScaleTime meta.v1.Time
  3 currentReplicas int32 omitempty
  4 desiredReplicas int32
  5 currentMetrics autoscaling.v2.MetricStatus list null
  6 conditions autoscaling.v2.HorizontalPodAutoscalerCondition list
  autoscaling.v2.MetricIdentifier
  1 name string
  2 selector meta.v1.LabelSelector
  autoscaling.v2.MetricSpec
  1 type string
  2 object autoscaling.v2.ObjectMetricSource
  3 pods autoscaling.v2.PodsMetricSource
  4 resource autoscaling.v2.ResourceMetricSource
  5 external autoscaling.v2.ExternalMetricSource
  7 containerResource autoscaling.v2.ContainerResourceMetricSource
  autoscaling.v2.MetricStatus
  1 type string
  2 object autoscaling.v2.ObjectMetricStatus
  3 pods autoscaling.v2.PodsMetricStatus
  4 resource autoscaling.v2.ResourceMetricStatus
  5 external autoscaling.v2.ExternalMetricStatus
  7 containerResource autoscaling.v2.ContainerResourceMetricStatus
  autoscaling.v2.MetricTarget
  1 type string
  2 value resource.Quantity
  3 averageValue resource.Quantity
  4 averageUtilization int32
  autoscaling.v2.MetricValueStatus
  1 value resource.Quantity
  2 averageValue resource.Quantity
  3 averageUtilization int32
  autoscaling.v2.ObjectMetricSource
  1 describedObject autoscaling.v2.CrossVersionObjectReference
  2 target autoscaling.v2.MetricTarget
  3 metric autoscaling.v2.MetricIdentifier
  autoscaling.v2.ObjectMetricStatus
  1 metric autoscaling.v2.MetricIdentifier
  2 current autoscaling.v2.MetricValueStatus
  3 describedObject autoscaling.v2.CrossVersionObjectReference
  autoscaling.v2.PodsMetricSource
  1 metric autoscaling.v2.MetricIdentifier
  2 target autoscaling.v2.MetricTarget
  autoscaling.v2.PodsMetricStatus
  1 metric autoscaling.v2.MetricIdentifier
  2 current autoscaling.v2.MetricValueStatus
  autoscaling.v2.ResourceMetricSource
  1 name string
  2 target autoscaling.v2.MetricTarget
  autoscaling.v2.ResourceMetricStatus
  1 name string
  2 current autoscaling.v2.MetricValueStatus
  batch.v1.CronJob
  1 metadata meta.v1.ObjectMeta
  2 spec batch.v1.CronJobSpec
  3 status batch.v1.CronJobStatus
  batch.v1.CronJobSpec
  1 schedule string
  2 startingDeadlineSeconds int64
  3 concurrencyPolicy string omitempty
  4 suspend bool
  5 jobTemplate batch.v1.JobTemplateSpec
  6 successfulJobsHistoryLimit int32
  7 failedJobsHistoryLimit int32
  8 timeZone string
  batch.v1.CronJobStatus
  1 active core.v1.ObjectReference list
  4 lastScheduleTime meta.v1.Time
  5 lastSuccessfulTime meta.v1.Time
  batch.v1.Job
  1 metadata meta.v1.ObjectMeta
  2 spec batch.v1.JobSpec
  3 status batch.v1.JobStatus
  batch.v1.JobCondition
  1 type string
  2 status string
  3 lastProbeTime meta.v1.Time
  4 lastTransitionTime meta.v1.Time
  5 reason string omitempty
  6 message string omitempty
  batch.v1.JobSchedulingConfiguration
  1 schedulingPolicy scheduling.v1alpha3.WorkloadPodGroupSchedulingPolicy
  2 schedulingConstraints scheduling.v1alpha3.WorkloadPodGroupSchedulingConstraints
  3 disruptionMode scheduling.v1alpha3.WorkloadPodGroupDisruptionMode
  4 resourceClaims scheduling.v1alpha3.WorkloadPodGroupResourceClaim list
  batch.v1.JobSpec
  1 parallelism int32
  2 completions int32
  3 activeDeadlineSeconds int64
  4 selector meta.v1.LabelSelector
  5 manualSelector bool
  6 template core.v1.PodTemplateSpec
  7 backoffLimit int32
  8 ttlSecondsAfterFinished int32
  9 completionMode string
  10 suspend bool
  11 podFailurePolicy batch.v1.PodFailurePolicy
  12 backoffLimitPerIndex int32
  13 maxFailedIndexes int32
  14 podReplacementPolicy string
  15 managedBy string
  16 successPolicy batch.v1.SuccessPolicy
  17 scheduling batch.v1.JobSchedulingConfiguration
  batch.v1.JobStatus
  1 conditions batch.v1.JobCondition list
  2 startTime meta.v1.Time
  3 completionTime meta.v1.Time
  4 active int32 omitempty
  5 succeeded int32 omitempty
  6 failed int32 omitempty
  7 completedIndexes string omitempty
  8 uncountedTerminatedPods batch.v1.UncountedTerminatedPods
  9 ready int32
  10 failedIndexes string
  11 terminating int32
  batch.v1.JobTemplateSpec
  1 metadata meta.v1.ObjectMeta
  2 spec batch.v1.JobSpec
  batch.v1.PodFailurePolicy
  1 rules batch.v1.PodFailurePolicyRule list null
  batch.v1.PodFailurePolicyOnExitCodesRequirement
  1 containerName string
  2 operator string
  3 values int32 list null
  batch.v1.PodFailurePolicyOnPodConditionsPattern
  1 type string
  2 status string
  batch.v1.PodFailurePolicyRule
  1 action string
  2 onExitCodes batch.v1.PodFailurePolicyOnExitCodesRequirement
  3 onPodConditions batch.v1.PodFailurePolicyOnPodConditionsPattern list
  batch.v1.SuccessPolicy
  1 rules batch.v1.SuccessPolicyRule list null
  batch.v1.SuccessPolicyRule
  1 succeededIndexes string
  2 succeededCount int32
  batch.v1.UncountedTerminatedPods
  1 succeeded string list
  2 failed string list
  batch.v1beta1.CronJob
  1 metadata meta.v1.ObjectMeta
  2 spec batch.v1beta1.CronJobSpec
  3 status batch.v1beta1.CronJobStatus
  batch.v1beta1.CronJobSpec
  1 schedule string
  2 startingDeadlineSeconds int64
  3 concurrencyPolicy string omitempty
  4 suspend bool
  5 jobTemplate batch.v1beta1.JobTemplateSpec
  6 successfulJobsHistoryLimit int32
  7 failedJobsHistoryLimit int32
  8 timeZone string
  batch.v1beta1.CronJobStatus
  1 active core.v1.ObjectReference list
  4 lastScheduleTime meta.v1.Time
  5 lastSuccessfulTime meta.v1.Time
  batch.v1beta1.JobTemplateSpec
  1 metadata meta.v1.ObjectMeta
  2 spec batch.v1.JobSpec
  certificates.v1.CertificateSigningRequest
  1 metadata meta.v1.ObjectMeta
  2 spec certificates.v1.CertificateSigningRequestSpec
  3 status certificates.v1.CertificateSigningRequestStatus
  certificates.v1.CertificateSigningRequestCondition
  1 type string
  2 reason string omitempty
  3 message string omitempty
  4 lastUpdateTime meta.v1.Time
  5 lastTransitionTime meta.v1.Time
  6 status string
  certificates.v1.CertificateSigningRequestSpec
  1 request bytes null
  2 username string omitempty
  3 uid string omitempty
  4 groups string list
  5 usages string list
  6 extra certificates.v1.ExtraValue map
  7 signerName string
  8 expirationSeconds int32
  certificates.v1.CertificateSigningRequestStatus
  1 conditions certificates.v1.CertificateSigningRequestCondition list
  2 certificate bytes omitempty
  certificates.v1.ClusterTrustBundle
  1 metadata meta.v1.ObjectMeta
  2 spec certificates.v1.ClusterTrustBundleSpec
  certificates.v1.ClusterTrustBundleSpec
  1 signerName string omitempty
  2 trustBundle string
  certificates.v1.ExtraValue
  certificates.v1.PodCertificateRequest
  1 metadata meta.v1.ObjectMeta
  2 spec certificates.v1.PodCertificateRequestSpec
  3 status certificates.v1.PodCertificateRequestStatus
  certificates.v1.PodCertificateRequestSpec
  1 signerName string
  2 podName string
  3 podUID string
  4 serviceAccountName string
  5 serviceAccountUID string
  6 nodeName string
  7 nodeUID string
  8 maxExpirationSeconds int32
  11 unverifiedUserAnnotations string map
  12 stubPKCS10Request bytes null
  certificates.v1.PodCertificateRequestStatus
  1 conditions meta.v1.Condition list
  2 certificateChain string omitempty
  4 notBefore meta.v1.Time
  5 beginRefreshAt meta.v1.Time
  6 notAfter meta.v1.Time
  certificates.v1beta1.CertificateSigningRequest
  1 metadata meta.v1.ObjectMeta
  2 spec certificates.v1beta1.CertificateSigningRequestSpec
  3 status certificates.v1beta1.CertificateSigningRequestStatus
  certificates.v1beta1.CertificateSigningRequestCondition
  1 type string
  2 reason string omitempty
  3 message string omitempty
  4 lastUpdateTime meta.v1.Time
  5 lastTransitionTime meta.v1.Time
  6 status string
  certificates.v1beta1.CertificateSigningRequestSpec
  1 request bytes null
  2 username string omitempty
  3 uid string omitempty
  4 groups string list
  5 usages string list
  6 extra certificates.v1beta1.ExtraValue map
  7 signerName string
  8 expirationSeconds int32
  certificates.v1beta1.CertificateSigningRequestStatus
  1 conditions certificates.v1beta1.CertificateSigningRequestCondition list
  2 certificate bytes omitempty
  certificates.v1beta1.ClusterTrustBundle
  1 metadata meta.v1.ObjectMeta
  2 spec certificates.v1beta1.ClusterTrustBundleSpec
  certificates.v1beta1.ClusterTrustBundleSpec
  1 signerName string omitempty
  2 trustBundle string
  certificates.v1beta1.ExtraValue
  certificates.v1beta1.PodCertificateRequest
  1 metadata meta.v1.ObjectMeta
  2 spec certificates.v1beta1.PodCertificateRequestSpec
  3 status certificates.v1beta1.PodCertificateRequestStatus
  certificates.v1beta1.PodCertificateRequestSpec
  1 signerName string
  2 podName string
  3 podUID string
  4 serviceAccountName string
  5 serviceAccountUID string
  6 nodeName string
  7 nodeUID string
  8 maxExpirationSeconds int32
  9 pkixPublicKey bytes null
  10 proofOfPossession bytes null
  11 unverifiedUserAnnotations string map
  12 stubPKCS10Request bytes null
  certificates.v1beta1.PodCertificateRequestStatus
  1 conditions meta.v1.Condition list
  2 certificateChain string omitempty
  4 notBefore meta.v1.Time
  5 beginRefreshAt meta.v1.Time
  6 notAfter meta.v1.Time
  coordination.v1.Lease
  1 metadata meta.v1.ObjectMeta
  2 spec coordination.v1.LeaseSpec
  coordination.v1.LeaseSpec
  1 holderIdentity string
  2 leaseDurationSeconds int32
  3 acquireTime meta.v1.MicroTime
  4 renewTime meta.v1.MicroTime
  5 leaseTransitions int32
  6 strategy string
  7 preferredHolder string
  coordination.v1beta1.Lease
  1 metadata meta.v1.ObjectMeta
  2 spec coordination.v1beta1.LeaseSpec
  coordination.v1beta1.LeaseCandidate
  1 metadata meta.v1.ObjectMeta
  2 spec coordination.v1beta1.LeaseCandidateSpec
  coordination.v1beta1.LeaseCandidateSpec
  1 leaseName string
  2 pingTime meta.v1.MicroTime
  3 renewTime meta.v1.MicroTime
  4 binaryVersion string
  5 emulationVersion string omitempty
  6 strategy string omitempty
  coordination.v1beta1.LeaseSpec
  1 holderIdentity string
  2 leaseDurationSeconds int32
  3 acquireTime meta.v1.MicroTime
  4 renewTime meta.v1.MicroTime
  5 leaseTransitions int32
  6 strategy string
  7 preferredHolder string
  core.v1.AWSElasticBlockStoreVolumeSource
  1 volumeID string
  2 fsType string omitempty
  3 partition int32 omitempty
  4 readOnly bool omitempty
  core.v1.Affinity
  1 nodeAffinity core.v1.NodeAffinity
  2 podAffinity core.v1.PodAffinity
  3 podAntiAffinity core.v1.PodAntiAffinity
  core.v1.AppArmorProfile
  1 type string
  2 localhostProfile string
  core.v1.AttachedVolume
  1 name string
  2 devicePath string
  core.v1.AzureDiskVolumeSource
  1 diskName string
  2 diskURI string
  3 cachingMode string
  4 fsType string
  5 readOnly bool
  6 kind string
  core.v1.AzureFilePersistentVolumeSource
  1 secretName string
  2 shareName string
  3 readOnly bool omitempty
  4 secretNamespace string null
  core.v1.AzureFileVolumeSource
  1 secretName string
  2 shareName string
  3 readOnly bool omitempty
  core.v1.Binding
  1 metadata meta.v1.ObjectMeta
  2 target core.v1.ObjectReference
  core.v1.CSIPersistentVolumeSource
  1 driver string
  2 volumeHandle string
  3 readOnly bool omitempty
  4 fsType string omitempty
  5 volumeAttributes string map
  6 controllerPublishSecretRef core.v1.SecretReference
  7 nodeStageSecretRef core.v1.SecretReference
  8 nodePublishSecretRef core.v1.SecretReference
  9 controllerExpandSecretRef core.v1.SecretReference
  10 nodeExpandSecretRef core.v1.SecretReference
  core.v1.CSIVolumeSource
  1 driver string
  2 readOnly bool
  3 fsType string
  4 volumeAttributes string map
  5 nodePublishSecretRef core.v1.LocalObjectReference
  core.v1.Capabilities
  1 add string list
  2 drop string list
  core.v1.CephFSPersistentVolumeSource
  1 monitors string list null
  2 path string omitempty
  3 user string omitempty
  4 secretFile string omitempty
  5 secretRef core.v1.SecretReference
  6 readOnly bool omitempty
  core.v1.CephFSVolumeSource
  1 monitors string list null
  2 path string omitempty
  3 user string omitempty
  4 secretFile string omitempty
  5 secretRef core.v1.LocalObjectReference
  6 readOnly bool omitempty
  core.v1.CinderPersistentVolumeSource
  1 volumeID string
  2 fsType string omitempty
  3 readOnly bool omitempty
  4 secretRef core.v1.SecretReference
  core.v1.CinderVolumeSource
  1 volumeID string
  2 fsType string omitempty
  3 readOnly bool omitempty
  4 secretRef core.v1.LocalObjectReference
  core.v1.ClientIPConfig
  1 timeoutSeconds int32
  core.v1.ClusterTrustBundleProjection
  1 name string
  2 signerName string
  3 labelSelector meta.v1.LabelSelector
  4 path string
  5 optional bool
  6 user int64
  core.v1.ComponentCondition
  1 type string
  2 status string
  3 message string omitempty
  4 error string omitempty
  core.v1.ComponentStatus
  1 metadata meta.v1.ObjectMeta
  2 conditions core.v1.ComponentCondition list
  core.v1.ConfigMap
  1 metadata meta.v1.ObjectMeta
  2 data string map
  3 binaryData bytes map
  4 immutable bool
  core.v1.ConfigMapEnvSource
  1 - core.v1.LocalObjectReference inline
  2 optional bool
  core.v1.ConfigMapKeySelector
  1 - core.v1.LocalObjectReference inline
  2 key string
  3 optional bool
  core.v1.ConfigMapNodeConfigSource
  1 namespace string
  2 name string
  3 uid string omitempty
  4 resourceVersion string omitempty
  5 kubeletConfigKey string
  core.v1.ConfigMapProjection
  1 - core.v1.LocalObjectReference inline
  2 items core.v1.KeyToPath list
  4 optional bool
  core.v1.ConfigMapVolumeSource
  1 - core.v1.LocalObjectReference inline
  2 items core.v1.KeyToPath list
  3 defaultMode int32
  4 optional bool
  5 defaultUser int64
  core.v1.Container
  1 name string
  2 image string omitempty
  3 command string list
  4 args string list
  5 workingDir string omitempty
  6 ports core.v1.ContainerPort list
  7 env core.v1.EnvVar list
  8 resources core.v1.ResourceRequirements
  9 volumeMounts core.v1.VolumeMount list
  10 livenessProbe core.v1.Probe
  11 readinessProbe core.v1.Probe
  12 lifecycle core.v1.Lifecycle
  13 terminationMessagePath string omitempty
  14 imagePullPolicy string omitempty
  15 securityContext core.v1.SecurityContext
  16 stdin bool omitempty
  17 stdinOnce bool omitempty
  18 tty bool omitempty
  19 envFrom core.v1.EnvFromSource list
  20 terminationMessagePolicy string omitempty
  21 volumeDevices core.v1.VolumeDevice list
  22 startupProbe core.v1.Probe
  23 resizePolicy core.v1.ContainerResizePolicy list
  24 restartPolicy string
  25 restartPolicyRules core.v1.ContainerRestartRule list
  core.v1.ContainerExtendedResourceRequest
  1 containerName string
  2 resourceName string
  3 requestName string
  core.v1.ContainerImage
  1 names string list null
  2 sizeBytes int64 omitempty
  core.v1.ContainerPort
  1 name string omitempty
  2 hostPort int32 omitempty
  3 containerPort int32
  4 protocol string omitempty
  5 hostIP string omitempty
  core.v1.ContainerResizePolicy
  1 resourceName string
  2 restartPolicy string
  core.v1.ContainerRestartRule
  1 action string omitempty
  2 exitCodes core.v1.ContainerRestartRuleOnExitCodes
  core.v1.ContainerRestartRuleOnExitCodes
  1 operator string omitempty
  2 values int32 list
  core.v1.ContainerState
  1 waiting core.v1.ContainerStateWaiting
  2 running core.v1.ContainerStateRunning
  3 terminated core.v1.ContainerStateTerminated
  core.v1.ContainerStateRunning
  1 startedAt meta.v1.Time
  core.v1.ContainerStateTerminated
  1 exitCode int32
  2 signal int32 omitempty
  3 reason string omitempty
  4 message string omitempty
  5 startedAt meta.v1.Time
  6 finishedAt meta.v1.Time
  7 containerID string omitempty
  core.v1.ContainerStateWaiting
  1 reason string omitempty
  2 message string omitempty
  core.v1.ContainerStatus
  1 name string
  2 state core.v1.ContainerState
  3 lastState core.v1.ContainerState
  4 ready bool
  5 restartCount int32
  6 image string
  7 imageID string
  8 containerID string omitempty
  9 started bool
  10 allocatedResources resource.Quantity map
  11 resources core.v1.ResourceRequirements
  12 volumeMounts core.v1.VolumeMountStatus list
  13 user core.v1.ContainerUser
  14 allocatedResourcesStatus core.v1.ResourceStatus list
  15 stopSignal string
  core.v1.ContainerUser
  1 linux core.v1.LinuxContainerUser
  core.v1.DaemonEndpoint
  1 Port int32
  core.v1.DownwardAPIProjection
  1 items core.v1.DownwardAPIVolumeFile list
  core.v1.DownwardAPIVolumeFile
  1 path string
  2 fieldRef core.v1.ObjectFieldSelector
  3 resourceFieldRef core.v1.ResourceFieldSelector
  4 mode int32
  5 user int64
  core.v1.DownwardAPIVolumeSource
  1 items core.v1.DownwardAPIVolumeFile list
  2 defaultMode int32
  3 defaultUser int64
  core.v1.EmptyDirVolumeSource
  1 medium string omitempty
  2 sizeLimit resource.Quantity
  3 mode int32
  core.v1.EndpointAddress
  1 ip string
  2 targetRef core.v1.ObjectReference
  3 hostname string omitempty
  4 nodeName string
  core.v1.EndpointPort
  1 name string omitempty
  2 port int32
  3 protocol string omitempty
  4 appProtocol string
  core.v1.EndpointSubset
  1 addresses core.v1.EndpointAddress list
  2 notReadyAddresses core.v1.EndpointAddress list
  3 ports core.v1.EndpointPort list
  core.v1.Endpoints
  1 metadata meta.v1.ObjectMeta
  2 subsets core.v1.EndpointSubset list
  core.v1.EnvFromSource
  1 prefix string omitempty
  2 configMapRef core.v1.ConfigMapEnvSource
  3 secretRef core.v1.SecretEnvSource
  core.v1.EnvVar
  1 name string
  2 value string omitempty
  3 valueFrom core.v1.EnvVarSource
  core.v1.EnvVarSource
  1 fieldRef core.v1.ObjectFieldSelector
  2 resourceFieldRef core.v1.ResourceFieldSelector
  3 configMapKeyRef core.v1.ConfigMapKeySelector
  4 secretKeyRef core.v1.SecretKeySelector
  5 fileKeyRef core.v1.FileKeySelector
  core.v1.EphemeralContainer
  1 - core.v1.EphemeralContainerCommon inline
  2 targetContainerName string omitempty
  core.v1.EphemeralContainerCommon
  1 name string
  2 image string omitempty
  3 command string list
  4 args string list
  5 workingDir string omitempty
  6 ports core.v1.ContainerPort list
  7 env core.v1.EnvVar list
  8 resources core.v1.ResourceRequirements
  9 volumeMounts core.v1.VolumeMount list
  10 livenessProbe core.v1.Probe
  11 readinessProbe core.v1.Probe
  12 lifecycle core.v1.Lifecycle
  13 terminationMessagePath string omitempty
  14 imagePullPolicy string omitempty
  15 securityContext core.v1.SecurityContext
  16 stdin bool omitempty
  17 stdinOnce bool omitempty
  18 tty bool omitempty
  19 envFrom core.v1.EnvFromSource list
  20 terminationMessagePolicy string omitempty
  21 volumeDevices core.v1.VolumeDevice list
  22 startupProbe core.v1.Probe
  23 resizePolicy core.v1.ContainerResizePolicy list
  24 restartPolicy string
  25 restartPolicyRules core.v1.ContainerRestartRule list
  core.v1.EphemeralVolumeSource
  1 volumeClaimTemplate core.v1.PersistentVolumeClaimTemplate
  core.v1.Event
  1 metadata meta.v1.ObjectMeta
  2 involvedObject core.v1.ObjectReference
  3 reason string omitempty
  4 message string omitempty
  5 source core.v1.EventSource
  6 firstTimestamp meta.v1.Time
  7 lastTimestamp meta.v1.Time
  8 count int32 omitempty
  9 type string omitempty
  10 eventTime meta.v1.MicroTime
  11 series core.v1.EventSeries
  12 action string omitempty
  13 related core.v1.ObjectReference
  14 reportingComponent string
  15 reportingInstance string
  core.v1.EventSeries
  1 count int32 omitempty
  2 lastObservedTime meta.v1.MicroTime
  core.v1.EventSource
  1 component string omitempty
  2 host string omitempty
  core.v1.EvictionResponder
  1 name string
  2 priority int32 null
  core.v1.ExecAction
  1 command string list
  core.v1.FCVolumeSource
  1 targetWWNs string list
  2 lun int32
  3 fsType string omitempty
  4 readOnly bool omitempty
  5 wwids string list
  core.v1.FileKeySelector
  1 volumeName string
  2 path string
  3 key string
  4 optional bool
  core.v1.FlexPersistentVolumeSource
  1 driver string
  2 fsType string omitempty
  3 secretRef core.v1.SecretReference
  4 readOnly bool omitempty
  5 options string map
  core.v1.FlexVolumeSource
  1 driver string
  2 fsType string omitempty
  3 secretRef core.v1.LocalObjectReference
  4 readOnly bool omitempty
  5 options string map
  core.v1.FlockerVolumeSource
  1 datasetName string omitempty
  2 datasetUUID string omitempty
  core.v1.GCEPersistentDiskVolumeSource
  1 pdName string
  2 fsType string omitempty
  3 partition int32 omitempty
  4 readOnly bool omitempty
  core.v1.GRPCAction
  1 port int32
  2 service string null
  3 mode string
  core.v1.GitRepoVolumeSource
  1 repository string
  2 revision string omitempty
  3 directory string omitempty
  core.v1.GlusterfsPersistentVolumeSource
  1 endpoints string
  2 path string
  3 readOnly bool omitempty
  4 endpointsNamespace string
  core.v1.GlusterfsVolumeSource
  1 endpoints string
  2 path string
  3 readOnly bool omitempty
  core.v1.HTTPGetAction
  1 path string omitempty
  2 port intstr.IntOrString
  3 host string omitempty
  4 scheme string omitempty
  5 httpHeaders core.v1.HTTPHeader list
  6 protocol string
  core.v1.HTTPHeader
  1 name string
  2 value string
  core.v1.HostAlias
  1 ip string
  2 hostnames string list
  core.v1.HostIP
  1 ip string
  core.v1.HostPathVolumeSource
  1 path string
  2 type string
  core.v1.ISCSIPersistentVolumeSource
  1 targetPortal string
  2 iqn string
  3 lun int32
  4 iscsiInterface string omitempty
  5 fsType string omitempty
  6 readOnly bool omitempty
  7 portals string list
  8 chapAuthDiscovery bool omitempty
  10 secretRef core.v1.SecretReference
  11 chapAuthSession bool omitempty
  12 initiatorName string
  core.v1.ISCSIVolumeSource
  1 targetPortal string
  2 iqn string
  3 lun int32
  4 iscsiInterface string omitempty
  5 fsType string omitempty
  6 readOnly bool omitempty
  7 portals string list
  8 chapAuthDiscovery bool omitempty
  10 secretRef core.v1.LocalObjectReference
  11 chapAuthSession bool omitempty
  12 initiatorName string
  core.v1.ImageVolumeSource
  1 reference string omitempty
  2 pullPolicy string omitempty
  core.v1.ImageVolumeStatus
  1 imageRef string omitempty
  core.v1.KeyToPath
  1 key string
  2 path string
  3 mode int32
  4 user int64
  core.v1.Lifecycle
  1 postStart core.v1.LifecycleHandler
  2 preStop core.v1.LifecycleHandler
  3 stopSignal string
  core.v1.LifecycleHandler
  1 exec core.v1.ExecAction
  2 httpGet core.v1.HTTPGetAction
  3 tcpSocket core.v1.TCPSocketAction
  4 sleep core.v1.SleepAction
  core.v1.LimitRange
  1 metadata meta.v1.ObjectMeta
  2 spec core.v1.LimitRangeSpec
  core.v1.LimitRangeItem
  1 type string
  2 max resource.Quantity map
  3 min resource.Quantity map
  4 default resource.Quantity map
  5 defaultRequest resource.Quantity map
  6 maxLimitRequestRatio resource.Quantity map
  core.v1.LimitRangeSpec
  1 limits core.v1.LimitRangeItem list null
  core.v1.LinuxContainerUser
  1 uid int64
  2 gid int64
  3 supplementalGroups int64 list
  core.v1.LoadBalancerIngress
  1 ip string omitempty
  2 hostname string omitempty
  3 ipMode string
  4 ports core.v1.PortStatus list
  core.v1.LoadBalancerStatus
  1 ingress core.v1.LoadBalancerIngress list
  core.v1.LocalObjectReference
  1 name string omitempty
  core.v1.LocalVolumeSource
  1 path string
  2 fsType string
  core.v1.ModifyVolumeStatus
  1 targetVolumeAttributesClassName string omitempty
  2 status string
  core.v1.NFSVolumeSource
  1 server string
  2 path string
  3 readOnly bool omitempty
  core.v1.Namespace
  1 metadata meta.v1.ObjectMeta
  2 spec core.v1.NamespaceSpec
  3 status core.v1.NamespaceStatus
  core.v1.NamespaceCondition
  1 type string
  2 status string
  4 lastTransitionTime meta.v1.Time
  5 reason string omitempty
  6 message string omitempty
  core.v1.NamespaceSpec
  1 finalizers string list
  core.v1.NamespaceStatus
  1 phase string omitempty
  2 conditions core.v1.NamespaceCondition list
  core.v1.Node
  1 metadata meta.v1.ObjectMeta
  2 spec core.v1.NodeSpec
  3 status core.v1.NodeStatus
  core.v1.NodeAddress
  1 type string
  2 address string
  core.v1.NodeAffinity
  1 requiredDuringSchedulingIgnoredDuringExecution core.v1.NodeSelector
  2 preferredDuringSchedulingIgnoredDuringExecution core.v1.PreferredSchedulingTerm list
  core.v1.NodeAllocatableMappedResources
  1 name string
  2 quantity resource.Quantity null
  core.v1.NodeAllocatableOverheadResources
  1 name string
  2 perPod resource.Quantity
  3 perContainer resource.Quantity
  core.v1.NodeAllocatableResourceClaimStatus
  1 resourceClaimName string
  2 containers string list
  4 mapping core.v1.NodeAllocatableMappedResources list
  5 overhead core.v1.NodeAllocatableOverheadResources list
  core.v1.NodeCondition
  1 type string
  2 status string
  3 lastHeartbeatTime meta.v1.Time
  4 lastTransitionTime meta.v1.Time
  5 reason string omitempty
  6 message string omitempty
  core.v1.NodeConfigSource
  2 configMap core.v1.ConfigMapNodeConfigSource
  core.v1.NodeConfigStatus
  1 assigned core.v1.NodeConfigSource
  2 active core.v1.NodeConfigSource
  3 lastKnownGood core.v1.NodeConfigSource
  4 error string omitempty
  core.v1.NodeDaemonEndpoints
  1 kubeletEndpoint core.v1.DaemonEndpoint
  core.v1.NodeFeatures
  1 supplementalGroupsPolicy bool
  core.v1.NodePodPreemptionPolicy
  1 disableResizePreemption string list
  core.v1.NodeRuntimeHandler
  1 name string
  2 features core.v1.NodeRuntimeHandlerFeatures
  core.v1.NodeRuntimeHandlerFeatures
  1 recursiveReadOnlyMounts bool
  2 userNamespaces bool
  core.v1.NodeSelector
  1 nodeSelectorTerms core.v1.NodeSelectorTerm list null
  core.v1.NodeSelectorRequirement
  1 key string
  2 operator string
  3 values string list
  core.v1.NodeSelectorTerm
  1 matchExpressions core.v1.NodeSelectorRequirement list
  2 matchFields core.v1.NodeSelectorRequirement list
  core.v1.NodeSpec
  1 podCIDR string omitempty
  2 externalID string omitempty
  3 providerID string omitempty
  4 unschedulable bool omitempty
  5 taints core.v1.Taint list
  6 configSource core.v1.NodeConfigSource
  7 podCIDRs string list
  8 podPreemptionPolicy core.v1.NodePodPreemptionPolicy
  core.v1.NodeStatus
  1 capacity resource.Quantity map
  2 allocatable resource.Quantity map
  3 phase string omitempty
  4 conditions core.v1.NodeCondition list
  5 addresses core.v1.NodeAddress list
  6 daemonEndpoints core.v1.NodeDaemonEndpoints
  7 nodeInfo core.v1.NodeSystemInfo
  8 images core.v1.ContainerImage list
  9 volumesInUse string list
  10 volumesAttached core.v1.AttachedVolume list
  11 config core.v1.NodeConfigStatus
  12 runtimeHandlers core.v1.NodeRuntimeHandler list
  13 features core.v1.NodeFeatures
  14 declaredFeatures string list
  core.v1.NodeSwapStatus
  1 capacity int64
  core.v1.NodeSystemInfo
  1 machineID string
  2 systemUUID string
  3 bootID string
  4 kernelVersion string
  5 osImage string
  6 containerRuntimeVersion string
  7 kubeletVersion string
  8 kubeProxyVersion string
  9 operatingSystem string
  10 architecture string
  11 swap core.v1.NodeSwapStatus
  core.v1.ObjectFieldSelector
  1 apiVersion string omitempty
  2 fieldPath string
  core.v1.ObjectReference
  1 kind string omitempty
  2 namespace string omitempty
  3 name string omitempty
  4 uid string omitempty
  5 apiVersion string omitempty
  6 resourceVersion string omitempty
  7 fieldPath string omitempty
  core.v1.PersistentVolume
  1 metadata meta.v1.ObjectMeta
  2 spec core.v1.PersistentVolumeSpec
  3 status core.v1.PersistentVolumeStatus
  core.v1.PersistentVolumeClaim
  1 metadata meta.v1.ObjectMeta
  2 spec core.v1.PersistentVolumeClaimSpec
  3 status core.v1.PersistentVolumeClaimStatus
  core.v1.PersistentVolumeClaimCondition
  1 type string
  2 status string
  3 lastProbeTime meta.v1.Time
  4 lastTransitionTime meta.v1.Time
  5 reason string omitempty
  6 message string omitempty
  core.v1.PersistentVolumeClaimSpec
  1 accessModes string list
  2 resources core.v1.VolumeResourceRequirements
  3 volumeName string omitempty
  4 selector meta.v1.LabelSelector
  5 storageClassName string
  6 volumeMode string
  7 dataSource core.v1.TypedLocalObjectReference
  8 dataSourceRef core.v1.TypedObjectReference
  9 volumeAttributesClassName string
  core.v1.PersistentVolumeClaimStatus
  1 phase string omitempty
  2 accessModes string list
  3 capacity resource.Quantity map
  4 conditions core.v1.PersistentVolumeClaimCondition list
  5 allocatedResources resource.Quantity map
  7 allocatedResourceStatuses string map
  8 currentVolumeAttributesClassName string
  9 modifyVolumeStatus core.v1.ModifyVolumeStatus
  10 healthStatus core.v1.VolumeHealthStatus
  core.v1.PersistentVolumeClaimTemplate
  1 metadata meta.v1.ObjectMeta
  2 spec core.v1.PersistentVolumeClaimSpec
  core.v1.PersistentVolumeClaimVolumeSource
  1 claimName string
  2 readOnly bool omitempty
  core.v1.PersistentVolumeSource
  1 gcePersistentDisk core.v1.GCEPersistentDiskVolumeSource
  2 awsElasticBlockStore core.v1.AWSElasticBlockStoreVolumeSource
  3 hostPath core.v1.HostPathVolumeSource
  4 glusterfs core.v1.GlusterfsPersistentVolumeSource
  5 nfs core.v1.NFSVolumeSource
  6 rbd core.v1.RBDPersistentVolumeSource
  7 iscsi core.v1.ISCSIPersistentVolumeSource
  8 cinder core.v1.CinderPersistentVolumeSource
  9 cephfs core.v1.CephFSPersistentVolumeSource
  10 fc core.v1.FCVolumeSource
  11 flocker core.v1.FlockerVolumeSource
  12 flexVolume core.v1.FlexPersistentVolumeSource
  13 azureFile core.v1.AzureFilePersistentVolumeSource
  14 vsphereVolume core.v1.VsphereVirtualDiskVolumeSource
  15 quobyte core.v1.QuobyteVolumeSource
  16 azureDisk core.v1.AzureDiskVolumeSource
  17 photonPersistentDisk core.v1.PhotonPersistentDiskVolumeSource
  18 portworxVolume core.v1.PortworxVolumeSource
  19 scaleIO core.v1.ScaleIOPersistentVolumeSource
  20 local core.v1.LocalVolumeSource
  21 storageos core.v1.StorageOSPersistentVolumeSource
  22 csi core.v1.CSIPersistentVolumeSource
  core.v1.PersistentVolumeSpec
  1 capacity resource.Quantity map
  2 - core.v1.PersistentVolumeSource inline
  3 accessModes string list
  4 claimRef core.v1.ObjectReference
  5 persistentVolumeReclaimPolicy string omitempty
  6 storageClassName string omitempty
  7 mountOptions string list
  8 volumeMode string
  9 nodeAffinity core.v1.VolumeNodeAffinity
  10 volumeAttributesClassName string
  core.v1.PersistentVolumeStatus
  1 phase string omitempty
  2 message string omitempty
  3 reason string omitempty
  4 lastPhaseTransitionTime meta.v1.Time
  core.v1.PhotonPersistentDiskVolumeSource
  1 pdID string
  2 fsType string omitempty
  core.v1.Pod
  1 metadata meta.v1.ObjectMeta
  2 spec core.v1.PodSpec
  3 status core.v1.PodStatus
  core.v1.PodAffinity
  1 requiredDuringSchedulingIgnoredDuringExecution core.v1.PodAffinityTerm list
  2 preferredDuringSchedulingIgnoredDuringExecution core.v1.WeightedPodAffinityTerm list
  core.v1.PodAffinityTerm
  1 labelSelector meta.v1.LabelSelector
  2 namespaces string list
  3 topologyKey string
  4 namespaceSelector meta.v1.LabelSelector
  5 matchLabelKeys string list
  6 mismatchLabelKeys string list
  core.v1.PodAntiAffinity
  1 requiredDuringSchedulingIgnoredDuringExecution core.v1.PodAffinityTerm list
  2 preferredDuringSchedulingIgnoredDuringExecution core.v1.WeightedPodAffinityTerm list
  core.v1.PodCertificateProjection
  1 signerName string omitempty
  2 keyType string omitempty
  3 maxExpirationSeconds int32
  4 credentialBundlePath string omitempty
  5 keyPath string omitempty
  6 certificateChainPath string omitempty
  7 userAnnotations string map
  8 user int64
  core.v1.PodCondition
  1 type string
  2 status string
  3 lastProbeTime meta.v1.Time
  4 lastTransitionTime meta.v1.Time
  5 reason string omitempty
  6 message string omitempty
  7 observedGeneration int64 omitempty
  core.v1.PodDNSConfig
  1 nameservers string list
  2 searches string list
  3 options core.v1.PodDNSConfigOption list
  core.v1.PodDNSConfigOption
  1 name string omitempty
  2 value string
  core.v1.PodExtendedResourceClaimStatus
  1 requestMappings core.v1.ContainerExtendedResourceRequest list null
  2 resourceClaimName string
  core.v1.PodIP
  1 ip string
  core.v1.PodOS
  1 name string
  core.v1.PodReadinessGate
  1 conditionType string
  core.v1.PodResourceClaim
  1 name string
  3 resourceClaimName string
  4 resourceClaimTemplateName string
  core.v1.PodResourceClaimStatus
  1 name string
  2 resourceClaimName string
  core.v1.PodSchedulingGate
  1 name string
  core.v1.PodSchedulingGroup
  1 podGroupName string
  core.v1.PodSecurityContext
  1 seLinuxOptions core.v1.SELinuxOptions
  2 runAsUser int64
  3 runAsNonRoot bool
  4 supplementalGroups int64 list
  5 fsGroup int64
  6 runAsGroup int64
  7 sysctls core.v1.Sysctl list
  8 windowsOptions core.v1.WindowsSecurityContextOptions
  9 fsGroupChangePolicy string
  10 seccompProfile core.v1.SeccompProfile
  11 appArmorProfile core.v1.AppArmorProfile
  12 supplementalGroupsPolicy string
  13 seLinuxChangePolicy string
  core.v1.PodSpec
  1 volumes core.v1.Volume list
  2 containers core.v1.Container list null
  3 restartPolicy string omitempty
  4 terminationGracePeriodSeconds int64
  5 activeDeadlineSeconds int64
  6 dnsPolicy string omitempty
  7 nodeSelector string map
  8 serviceAccountName string omitempty
  9 serviceAccount string omitempty
  10 nodeName string omitempty
  11 hostNetwork bool omitempty
  12 hostPID bool omitempty
  13 hostIPC bool omitempty
  14 securityContext core.v1.PodSecurityContext
  15 imagePullSecrets core.v1.LocalObjectReference list
  16 hostname string omitempty
  17 subdomain string omitempty
  18 affinity core.v1.Affinity
  19 schedulerName string omitempty
  20 initContainers core.v1.Container list
  21 automountServiceAccountToken bool
  22 tolerations core.v1.Toleration list
  23 hostAliases core.v1.HostAlias list
  24 priorityClassName string omitempty
  25 priority int32
  26 dnsConfig core.v1.PodDNSConfig
  27 shareProcessNamespace bool
  28 readinessGates core.v1.PodReadinessGate list
  29 runtimeClassName string
  30 enableServiceLinks bool
  31 preemptionPolicy string
  32 overhead resource.Quantity map
  33 topologySpreadConstraints core.v1.TopologySpreadConstraint list
  34 ephemeralContainers core.v1.EphemeralContainer list
  35 setHostnameAsFQDN bool
  36 os core.v1.PodOS
  37 hostUsers bool
  38 schedulingGates core.v1.PodSchedulingGate list
  39 resourceClaims core.v1.PodResourceClaim list
  40 resources core.v1.ResourceRequirements
  41 hostnameOverride string
  43 schedulingGroup core.v1.PodSchedulingGroup
  44 evictionResponders core.v1.EvictionResponder list
  core.v1.PodStatus
  1 phase string omitempty
  2 conditions core.v1.PodCondition list
  3 message string omitempty
  4 reason string omitempty
  5 hostIP string omitempty
  6 podIP string omitempty
  7 startTime meta.v1.Time
  8 containerStatuses core.v1.ContainerStatus list
  9 qosClass string omitempty
  10 initContainerStatuses core.v1.ContainerStatus list
  11 nominatedNodeName string omitempty
  12 podIPs core.v1.PodIP list
  13 ephemeralContainerStatuses core.v1.ContainerStatus list
  14 resize string omitempty
  15 resourceClaimStatuses core.v1.PodResourceClaimStatus list
  16 hostIPs core.v1.HostIP list
  17 observedGeneration int64 omitempty
  18 extendedResourceClaimStatus core.v1.PodExtendedResourceClaimStatus
  19 allocatedResources resource.Quantity map
  20 resources core.v1.ResourceRequirements
  21 nodeAllocatableResourceClaimStatuses core.v1.NodeAllocatableResourceClaimStatus list
  22 volumeHealth core.v1.PodVolumeHealth list
  core.v1.PodTemplate
  1 metadata meta.v1.ObjectMeta
  2 template core.v1.PodTemplateSpec
  core.v1.PodTemplateSpec
  1 metadata meta.v1.ObjectMeta
  2 spec core.v1.PodSpec
  core.v1.PodVolumeHealth
  1 name string
  2 healthConditions core.v1.VolumeHealthCondition list
  3 lastTransitionTime meta.v1.Time
  core.v1.PortStatus
  1 port int32
  2 protocol string
  3 error string
  core.v1.PortworxVolumeSource
  1 volumeID string
  2 fsType string omitempty
  3 readOnly bool omitempty
  core.v1.PreferredSchedulingTerm
  1 weight int32
  2 preference core.v1.NodeSelectorTerm
  core.v1.Probe
  1 - core.v1.ProbeHandler inline
  2 initialDelaySeconds int32 omitempty
  3 timeoutSeconds int32 omitempty
  4 periodSeconds int32 omitempty
  5 successThreshold int32 omitempty
  6 failureThreshold int32 omitempty
  7 terminationGracePeriodSeconds int64
  core.v1.ProbeHandler
  1 exec core.v1.ExecAction
  2 httpGet core.v1.HTTPGetAction
  3 tcpSocket core.v1.TCPSocketAction
  4 grpc core.v1.GRPCAction
  core.v1.ProjectedVolumeSource
  1 sources core.v1.VolumeProjection list null
  2 defaultMode int32
  3 defaultUser int64
  core.v1.QuobyteVolumeSource
  1 registry string
  2 volume string
  3 readOnly bool omitempty
  4 user string omitempty
  5 group string omitempty
  6 tenant string omitempty
  core.v1.RBDPersistentVolumeSource
  1 monitors string list null
  2 image string
  3 fsType string omitempty
  4 pool string omitempty
  5 user string omitempty
  6 keyring string omitempty
  7 secretRef core.v1.SecretReference
  8 readOnly bool omitempty
  core.v1.RBDVolumeSource
  1 monitors string list null
  2 image string
  3 fsType string omitempty
  4 pool string omitempty
  5 user string omitempty
  6 keyring string omitempty
  7 secretRef core.v1.LocalObjectReference
  8 readOnly bool omitempty
  core.v1.RangeAllocation
  1 metadata meta.v1.ObjectMeta
  2 range string
  3 data bytes null
  core.v1.ReplicationController
  1 metadata meta.v1.ObjectMeta
  2 spec core.v1.ReplicationControllerSpec
  3 status core.v1.ReplicationControllerStatus
  core.v1.ReplicationControllerCondition
  1 type string
  2 status string
  3 lastTransitionTime meta.v1.Time
  4 reason string omitempty
  5 message string omitempty
  core.v1.ReplicationControllerSpec
  1 replicas int32
  2 selector string map
  3 template core.v1.PodTemplateSpec
  4 minReadySeconds int32 omitempty
  core.v1.ReplicationControllerStatus
  1 replicas int32
  2 fullyLabeledReplicas int32 omitempty
  3 observedGeneration int64 omitempty
  4 readyReplicas int32 omitempty
  5 availableReplicas int32 omitempty
  6 conditions core.v1.ReplicationControllerCondition list
  core.v1.ResourceClaim
  1 name string
  2 request string omitempty
  core.v1.ResourceFieldSelector
  1 containerName string omitempty
  2 resource string
  3 divisor resource.Quantity
  core.v1.ResourceHealth
  1 resourceID string
  2 health string omitempty
  6 message string
  core.v1.ResourceQuota
  1 metadata meta.v1.ObjectMeta
  2 spec core.v1.ResourceQuotaSpec
  3 status core.v1.ResourceQuotaStatus
  core.v1.ResourceQuotaSpec
  1 hard resource.Quantity map
  2 scopes string list
  3 scopeSelector core.v1.ScopeSelector
  core.v1.ResourceQuotaStatus
  1 hard resource.Quantity map
  2 used resource.Quantity map
  core.v1.ResourceRequirements
  1 limits resource.Quantity map
  2 requests resource.Quantity map
  3 claims core.v1.ResourceClaim list
  core.v1.ResourceStatus
  1 name string
  2 resources core.v1.ResourceHealth list
  core.v1.SELinuxOptions
  1 user string omitempty
  2 role string omitempty
  3 type string omitempty
  4 level string omitempty
  core.v1.ScaleIOPersistentVolumeSource
  1 gateway string
  2 system string
  3 secretRef core.v1.SecretReference null
  4 sslEnabled bool omitempty
  5 protectionDomain string omitempty
  6 storagePool string omitempty
  7 storageMode string omitempty
  8 volumeName string omitempty
  9 fsType string omitempty
  10 readOnly bool omitempty
  core.v1.ScaleIOVolumeSource
  1 gateway string
  2 system string
  3 secretRef core.v1.LocalObjectReference null
  4 sslEnabled bool omitempty
  5 protectionDomain string omitempty
  6 storagePool string omitempty
  7 storageMode string omitempty
  8 volumeName string omitempty
  9 fsType string omitempty
  10 readOnly bool omitempty
  core.v1.ScopeSelector
  1 matchExpressions core.v1.ScopedResourceSelectorRequirement list
  core.v1.ScopedResourceSelectorRequirement
  1 scopeName string
  2 operator string
  3 values string list
  core.v1.SeccompProfile
  1 type string
  2 localhostProfile string
  core.v1.Secret
  1 metadata meta.v1.ObjectMeta
  2 data bytes map
  3 type string omitempty
  4 stringData string map
  5 immutable bool
  core.v1.SecretEnvSource
  1 - core.v1.LocalObjectReference inline
  2 optional bool
  core.v1.SecretKeySelector
  1 - core.v1.LocalObjectReference inline
  2 key string
  3 optional bool
  core.v1.SecretProjection
  1 - core.v1.LocalObjectReference inline
  2 items core.v1.KeyToPath list
  4 optional bool
  core.v1.SecretReference
  1 name string omitempty
  2 namespace string omitempty
  core.v1.SecretVolumeSource
  1 secretName string omitempty
  2 items core.v1.KeyToPath list
  3 defaultMode int32
  4 optional bool
  5 defaultUser int64
  core.v1.SecurityContext
  1 capabilities core.v1.Capabilities
  2 privileged bool
  3 seLinuxOptions core.v1.SELinuxOptions
  4 runAsUser int64
  5 runAsNonRoot bool
  6 readOnlyRootFilesystem bool
  7 allowPrivilegeEscalation bool
  8 runAsGroup int64
  9 procMount string
  10 windowsOptions core.v1.WindowsSecurityContextOptions
  11 seccompProfile core.v1.SeccompProfile
  12 appArmorProfile core.v1.AppArmorProfile
  core.v1.Service
  1 metadata meta.v1.ObjectMeta
  2 spec core.v1.ServiceSpec
  3 status core.v1.ServiceStatus
  core.v1.ServiceAccount
  1 metadata meta.v1.ObjectMeta
  2 secrets core.v1.ObjectReference list
  3 imagePullSecrets core.v1.LocalObjectReference list
  4 automountServiceAccountToken bool
  core.v1.ServiceAccountTokenProjection
  1 audience string omitempty
  2 expirationSeconds int64
  3 path string
  4 user int64
  core.v1.ServicePort
  1 name string omitempty
  2 protocol string omitempty
  3 port int32
  4 targetPort intstr.IntOrString
  5 nodePort int32 omitempty
  6 appProtocol string
  core.v1.ServiceSpec
  1 ports core.v1.ServicePort list
  2 selector string map
  3 clusterIP string omitempty
  4 type string omitempty
  5 externalIPs string list
  7 sessionAffinity string omitempty
  8 loadBalancerIP string omitempty
  9 loadBalancerSourceRanges string list
  10 externalName string omitempty
  11 externalTrafficPolicy string omitempty
  12 healthCheckNodePort int32 omitempty
  13 publishNotReadyAddresses bool omitempty
  14 sessionAffinityConfig core.v1.SessionAffinityConfig
  17 ipFamilyPolicy string
  18 clusterIPs string list
  19 ipFamilies string list
  20 allocateLoadBalancerNodePorts bool
  21 loadBalancerClass string
  22 internalTrafficPolicy string
  23 trafficDistribution string
  core.v1.ServiceStatus
  1 loadBalancer core.v1.LoadBalancerStatus
  2 conditions meta.v1.Condition list
  core.v1.SessionAffinityConfig
  1 clientIP core.v1.ClientIPConfig
  core.v1.SleepAction
  1 seconds int64
  core.v1.StorageOSPersistentVolumeSource
  1 volumeName string omitempty
  2 volumeNamespace string omitempty
  3 fsType string omitempty
  4 readOnly bool omitempty
  5 secretRef core.v1.ObjectReference
  core.v1.StorageOSVolumeSource
  1 volumeName string omitempty
  2 volumeNamespace string omitempty
  3 fsType string omitempty
  4 readOnly bool omitempty
  5 secretRef core.v1.LocalObjectReference
  core.v1.Sysctl
  1 name string
  2 value string
  core.v1.TCPSocketAction
  1 port intstr.IntOrString
  2 host string omitempty
  core.v1.Taint
  1 key string
  2 value string omitempty
  3 effect string
  4 timeAdded meta.v1.Time
  core.v1.Toleration
  1 key string omitempty
  2 operator string omitempty
  3 value string omitempty
  4 effect string omitempty
  5 tolerationSeconds int64
  core.v1.TopologySelectorLabelRequirement
  1 key string
  2 values string list null
  core.v1.TopologySelectorTerm
  1 matchLabelExpressions core.v1.TopologySelectorLabelRequirement list
  core.v1.TopologySpreadConstraint
  1 maxSkew int32
  2 topologyKey string
  3 whenUnsatisfiable string
  4 labelSelector meta.v1.LabelSelector
  5 minDomains int32
  6 nodeAffinityPolicy string
  7 nodeTaintsPolicy string
  8 matchLabelKeys string list
  core.v1.TypedLocalObjectReference
  1 apiGroup string null
  2 kind string
  3 name string
  core.v1.TypedObjectReference
  1 apiGroup string null
  2 kind string
  3 name string
  4 namespace string
  core.v1.Volume
  1 name string
  2 - core.v1.VolumeSource inline
  core.v1.VolumeDevice
  1 name string
  2 devicePath string
  core.v1.VolumeHealthCondition
  1 status string
  2 reason string
  3 message string omitempty
  core.v1.VolumeHealthStatus
  1 healthConditions core.v1.VolumeHealthCondition list
  2 lastTransitionTime meta.v1.Time
  core.v1.VolumeMount
  1 name string
  2 readOnly bool omitempty
  3 mountPath string
  4 subPath string omitempty
  5 mountPropagation string
  6 subPathExpr string omitempty
  7 recursiveReadOnly string
  8 bindMountOptions string list
  core.v1.VolumeMountStatus
  1 name string
  2 mountPath string
  3 readOnly bool omitempty
  4 recursiveReadOnly string
  5 volumeStatus core.v1.VolumeStatus
  core.v1.VolumeNodeAffinity
  1 required core.v1.NodeSelector
  core.v1.VolumeProjection
  1 secret core.v1.SecretProjection
  2 downwardAPI core.v1.DownwardAPIProjection
  3 configMap core.v1.ConfigMapProjection
  4 serviceAccountToken core.v1.ServiceAccountTokenProjection
  5 clusterTrustBundle core.v1.ClusterTrustBundleProjection
  6 podCertificate core.v1.PodCertificateProjection
  core.v1.VolumeResourceRequirements
  1 limits resource.Quantity map
  2 requests resource.Quantity map
  core.v1.VolumeSource
  1 hostPath core.v1.HostPathVolumeSource
  2 emptyDir core.v1.EmptyDirVolumeSource
  3 gcePersistentDisk core.v1.GCEPersistentDiskVolumeSource
  4 awsElasticBlockStore core.v1.AWSElasticBlockStoreVolumeSource
  5 gitRepo core.v1.GitRepoVolumeSource
  6 secret core.v1.SecretVolumeSource
  7 nfs core.v1.NFSVolumeSource
  8 iscsi core.v1.ISCSIVolumeSource
  9 glusterfs core.v1.GlusterfsVolumeSource
  10 persistentVolumeClaim core.v1.PersistentVolumeClaimVolumeSource
  11 rbd core.v1.RBDVolumeSource
  12 flexVolume core.v1.FlexVolumeSource
  13 cinder core.v1.CinderVolumeSource
  14 cephfs core.v1.CephFSVolumeSource
  15 flocker core.v1.FlockerVolumeSource
  16 downwardAPI core.v1.DownwardAPIVolumeSource
  17 fc core.v1.FCVolumeSource
  18 azureFile core.v1.AzureFileVolumeSource
  19 configMap core.v1.ConfigMapVolumeSource
  20 vsphereVolume core.v1.VsphereVirtualDiskVolumeSource
  21 quobyte core.v1.QuobyteVolumeSource
  22 azureDisk core.v1.AzureDiskVolumeSource
  23 photonPersistentDisk core.v1.PhotonPersistentDiskVolumeSource
  24 portworxVolume core.v1.PortworxVolumeSource
  25 scaleIO core.v1.ScaleIOVolumeSource
  26 projected core.v1.ProjectedVolumeSource
  27 storageos core.v1.StorageOSVolumeSource
  28 csi core.v1.CSIVolumeSource
  29 ephemeral core.v1.EphemeralVolumeSource
  30 image core.v1.ImageVolumeSource
  core.v1.VolumeStatus
  1 image core.v1.ImageVolumeStatus
  core.v1.VsphereVirtualDiskVolumeSource
  1 volumePath string
  2 fsType string omitempty
  3 storagePolicyName string omitempty
  4 storagePolicyID string omitempty
  core.v1.WeightedPodAffinityTerm
  1 weight int32
  2 podAffinityTerm core.v1.PodAffinityTerm
  core.v1.WindowsSecurityContextOptions
  1 gmsaCredentialSpecName string
  2 gmsaCredentialSpec string
  3 runAsUserName string
  4 hostProcess bool
  discovery.v1.Endpoint
  1 addresses string list null
  2 conditions discovery.v1.EndpointConditions
  3 hostname string
  4 targetRef core.v1.ObjectReference
  5 deprecatedTopology string map
  6 nodeName string
  7 zone string
  8 hints discovery.v1.EndpointHints
  discovery.v1.EndpointConditions
  1 ready bool
  2 serving bool
  3 terminating bool
  discovery.v1.EndpointHints
  1 forZones discovery.v1.ForZone list
  2 forNodes discovery.v1.ForNode list
  discovery.v1.EndpointPort
  1 name string
  2 protocol string
  3 port int32
  4 appProtocol string
  discovery.v1.EndpointSlice
  1 metadata meta.v1.ObjectMeta
  2 endpoints discovery.v1.Endpoint list null
  3 ports discovery.v1.EndpointPort list null
  4 addressType string
  discovery.v1.ForNode
  1 name string
  discovery.v1.ForZone
  1 name string
  discovery.v1beta1.Endpoint
  1 addresses string list null
  2 conditions discovery.v1beta1.EndpointConditions
  3 hostname string
  4 targetRef core.v1.ObjectReference
  5 topology string map
  6 nodeName string
  7 hints discovery.v1beta1.EndpointHints
  discovery.v1beta1.EndpointConditions
  1 ready bool
  2 serving bool
  3 terminating bool
  discovery.v1beta1.EndpointHints
  1 forZones discovery.v1beta1.ForZone list
  2 forNodes discovery.v1beta1.ForNode list
  discovery.v1beta1.EndpointPort
  1 name string
  2 protocol string
  3 port int32
  4 appProtocol string
  discovery.v1beta1.EndpointSlice
  1 metadata meta.v1.ObjectMeta
  2 endpoints discovery.v1beta1.Endpoint list null
  3 ports discovery.v1beta1.EndpointPort list null
  4 addressType string
  discovery.v1beta1.ForNode
  1 name string
  discovery.v1beta1.ForZone
  1 name string
  events.v1.Event
  1 metadata meta.v1.ObjectMeta
  2 eventTime meta.v1.MicroTime
  3 series events.v1.EventSeries
  4 reportingController string omitempty
  5 reportingInstance string omitempty
  6 action string omitempty
  7 reason string omitempty
  8 regarding core.v1.ObjectReference
  9 related core.v1.ObjectReference
  10 note string omitempty
  11 type string omitempty
  12 deprecatedSource core.v1.EventSource
  13 deprecatedFirstTimestamp meta.v1.Time
  14 deprecatedLastTimestamp meta.v1.Time
  15 deprecatedCount int32 omitempty
  events.v1.EventSeries
  1 count int32
  2 lastObservedTime meta.v1.MicroTime
  events.v1beta1.Event
  1 metadata meta.v1.ObjectMeta
  2 eventTime meta.v1.MicroTime
  3 series events.v1beta1.EventSeries
  4 reportingController string omitempty
  5 reportingInstance string omitempty
  6 action string omitempty
  7 reason string omitempty
  8 regarding core.v1.ObjectReference
  9 related core.v1.ObjectReference
  10 note string omitempty
  11 type string omitempty
  12 deprecatedSource core.v1.EventSource
  13 deprecatedFirstTimestamp meta.v1.Time
  14 deprecatedLastTimestamp meta.v1.Time
  15 deprecatedCount int32 omitempty
  events.v1beta1.EventSeries
  1 count int32
  2 lastObservedTime meta.v1.MicroTime
  flowcontrol.v1.ExemptPriorityLevelConfiguration
  1 nominalConcurrencyShares int32
  2 lendablePercent int32
  flowcontrol.v1.FlowDistinguisherMethod
  1 type string
  flowcontrol.v1.FlowSchema
  1 metadata meta.v1.ObjectMeta
  2 spec flowcontrol.v1.FlowSchemaSpec
  3 status flowcontrol.v1.FlowSchemaStatus
  flowcontrol.v1.FlowSchemaCondition
  1 type string omitempty
  2 status string omitempty
  3 lastTransitionTime meta.v1.Time
  4 reason string omitempty
  5 message string omitempty
  flowcontrol.v1.FlowSchemaSpec
  1 priorityLevelConfiguration flowcontrol.v1.PriorityLevelConfigurationReference
  2 matchingPrecedence int32
  3 distinguisherMethod flowcontrol.v1.FlowDistinguisherMethod
  4 rules flowcontrol.v1.PolicyRulesWithSubjects list
  flowcontrol.v1.FlowSchemaStatus
  1 conditions flowcontrol.v1.FlowSchemaCondition list
  flowcontrol.v1.GroupSubject
  1 name string
  flowcontrol.v1.LimitResponse
  1 type string
  2 queuing flowcontrol.v1.QueuingConfiguration
  flowcontrol.v1.LimitedPriorityLevelConfiguration
  1 nominalConcurrencyShares int32 null
  2 limitResponse flowcontrol.v1.LimitResponse
  3 lendablePercent int32
  4 borrowingLimitPercent int32
  flowcontrol.v1.NonResourcePolicyRule
  1 verbs string list null
  6 nonResourceURLs string list null
  flowcontrol.v1.PolicyRulesWithSubjects
  1 subjects flowcontrol.v1.Subject list null
  2 resourceRules flowcontrol.v1.ResourcePolicyRule list
  3 nonResourceRules flowcontrol.v1.NonResourcePolicyRule list
  flowcontrol.v1.PriorityLevelConfiguration
  1 metadata meta.v1.ObjectMeta
  2 spec flowcontrol.v1.PriorityLevelConfigurationSpec
  3 status flowcontrol.v1.PriorityLevelConfigurationStatus
  flowcontrol.v1.PriorityLevelConfigurationCondition
  1 type string omitempty
  2 status string omitempty
  3 lastTransitionTime meta.v1.Time
  4 reason string omitempty
  5 message string omitempty
  flowcontrol.v1.PriorityLevelConfigurationReference
  1 name string
  flowcontrol.v1.PriorityLevelConfigurationSpec
  1 type string
  2 limited flowcontrol.v1.LimitedPriorityLevelConfiguration
  3 exempt flowcontrol.v1.ExemptPriorityLevelConfiguration
  flowcontrol.v1.PriorityLevelConfigurationStatus
  1 conditions flowcontrol.v1.PriorityLevelConfigurationCondition list
  flowcontrol.v1.QueuingConfiguration
  1 queues int32
  2 handSize int32
  3 queueLengthLimit int32
  flowcontrol.v1.ResourcePolicyRule
  1 verbs string list null
  2 apiGroups string list null
  3 resources string list null
  4 clusterScope bool omitempty
  5 namespaces string list null
  flowcontrol.v1.ServiceAccountSubject
  1 namespace string
  2 name string
  flowcontrol.v1.Subject
  1 kind string
  2 user flowcontrol.v1.UserSubject
  3 group flowcontrol.v1.GroupSubject
  4 serviceAccount flowcontrol.v1.ServiceAccountSubject
  flowcontrol.v1.UserSubject
  1 name string
  flowcontrol.v1beta1.ExemptPriorityLevelConfiguration
  1 nominalConcurrencyShares int32
  2 lendablePercent int32
  flowcontrol.v1beta1.FlowDistinguisherMethod
  1 type string
  flowcontrol.v1beta1.FlowSchema
  1 metadata meta.v1.ObjectMeta
  2 spec flowcontrol.v1beta1.FlowSchemaSpec
  3 status flowcontrol.v1beta1.FlowSchemaStatus
  flowcontrol.v1beta1.FlowSchemaCondition
  1 type string omitempty
  2 status string omitempty
  3 lastTransitionTime meta.v1.Time
  4 reason string omitempty
  5 message string omitempty
  flowcontrol.v1beta1.FlowSchemaSpec
  1 priorityLevelConfiguration flowcontrol.v1beta1.PriorityLevelConfigurationReference
  2 matchingPrecedence int32
  3 distinguisherMethod flowcontrol.v1beta1.FlowDistinguisherMethod
  4 rules flowcontrol.v1beta1.PolicyRulesWithSubjects list
  flowcontrol.v1beta1.FlowSchemaStatus
  1 conditions flowcontrol.v1beta1.FlowSchemaCondition list
  flowcontrol.v1beta1.GroupSubject
  1 name string
  flowcontrol.v1beta1.LimitResponse
  1 type string
  2 queuing flowcontrol.v1beta1.QueuingConfiguration
  flowcontrol.v1beta1.LimitedPriorityLevelConfiguration
  1 assuredConcurrencyShares int32
  2 limitResponse flowcontrol.v1beta1.LimitResponse
  3 lendablePercent int32
  4 borrowingLimitPercent int32
  flowcontrol.v1beta1.NonResourcePolicyRule
  1 verbs string list null
  6 nonResourceURLs string list null
  flowcontrol.v1beta1.PolicyRulesWithSubjects
  1 subjects flowcontrol.v1beta1.Subject list null
  2 resourceRules flowcontrol.v1beta1.ResourcePolicyRule list
  3 nonResourceRules flowcontrol.v1beta1.NonResourcePolicyRule list
  flowcontrol.v1beta1.PriorityLevelConfiguration
  1 metadata meta.v1.ObjectMeta
  2 spec flowcontrol.v1beta1.PriorityLevelConfigurationSpec
  3 status flowcontrol.v1beta1.PriorityLevelConfigurationStatus
  flowcontrol.v1beta1.PriorityLevelConfigurationCondition
  1 type string omitempty
  2 status string omitempty
  3 lastTransitionTime meta.v1.Time
  4 reason string omitempty
  5 message string omitempty
  flowcontrol.v1beta1.PriorityLevelConfigurationReference
  1 name string
  flowcontrol.v1beta1.PriorityLevelConfigurationSpec
  1 type string
  2 limited flowcontrol.v1beta1.LimitedPriorityLevelConfiguration
  3 exempt flowcontrol.v1beta1.ExemptPriorityLevelConfiguration
  flowcontrol.v1beta1.PriorityLevelConfigurationStatus
  1 conditions flowcontrol.v1beta1.PriorityLevelConfigurationCondition list
  flowcontrol.v1beta1.QueuingConfiguration
  1 queues int32
  2 handSize int32
  3 queueLengthLimit int32
  flowcontrol.v1beta1.ResourcePolicyRule
  1 verbs string list null
  2 apiGroups string list null
  3 resources string list null
  4 clusterScope bool omitempty
  5 namespaces string list null
  flowcontrol.v1beta1.ServiceAccountSubject
  1 namespace string
  2 name string
  flowcontrol.v1beta1.Subject
  1 kind string
  2 user flowcontrol.v1beta1.UserSubject
  3 group flowcontrol.v1beta1.GroupSubject
  4 serviceAccount flowcontrol.v1beta1.ServiceAccountSubject
  flowcontrol.v1beta1.UserSubject
  1 name string
  flowcontrol.v1beta2.ExemptPriorityLevelConfiguration
  1 nominalConcurrencyShares int32
  2 lendablePercent int32
  flowcontrol.v1beta2.FlowDistinguisherMethod
  1 type string
  flowcontrol.v1beta2.FlowSchema
  1 metadata meta.v1.ObjectMeta
  2 spec flowcontrol.v1beta2.FlowSchemaSpec
  3 status flowcontrol.v1beta2.FlowSchemaStatus
  flowcontrol.v1beta2.FlowSchemaCondition
  1 type string omitempty
  2 status string omitempty
  3 lastTransitionTime meta.v1.Time
  4 reason string omitempty
  5 message string omitempty
  flowcontrol.v1beta2.FlowSchemaSpec
  1 priorityLevelConfiguration flowcontrol.v1beta2.PriorityLevelConfigurationReference
  2 matchingPrecedence int32
  3 distinguisherMethod flowcontrol.v1beta2.FlowDistinguisherMethod
  4 rules flowcontrol.v1beta2.PolicyRulesWithSubjects list
  flowcontrol.v1beta2.FlowSchemaStatus
  1 conditions flowcontrol.v1beta2.FlowSchemaCondition list
  flowcontrol.v1beta2.GroupSubject
  1 name string
  flowcontrol.v1beta2.LimitResponse
  1 type string
  2 queuing flowcontrol.v1beta2.QueuingConfiguration
  flowcontrol.v1beta2.LimitedPriorityLevelConfiguration
  1 assuredConcurrencyShares int32
  2 limitResponse flowcontrol.v1beta2.LimitResponse
  3 lendablePercent int32
  4 borrowingLimitPercent int32
  flowcontrol.v1beta2.NonResourcePolicyRule
  1 verbs string list null
  6 nonResourceURLs string list null
  flowcontrol.v1beta2.PolicyRulesWithSubjects
  1 subjects flowcontrol.v1beta2.Subject list null
  2 resourceRules flowcontrol.v1beta2.ResourcePolicyRule list
  3 nonResourceRules flowcontrol.v1beta2.NonResourcePolicyRule list
  flowcontrol.v1beta2.PriorityLevelConfiguration
  1 metadata meta.v1.ObjectMeta
  2 spec flowcontrol.v1beta2.PriorityLevelConfigurationSpec
  3 status flowcontrol.v1beta2.PriorityLevelConfigurationStatus
  flowcontrol.v1beta2.PriorityLevelConfigurationCondition
  1 type string omitempty
  2 status string omitempty
  3 lastTransitionTime meta.v1.Time
  4 reason string omitempty
  5 message string omitempty
  flowcontrol.v1beta2.PriorityLevelConfigurationReference
  1 name string
  flowcontrol.v1beta2.PriorityLevelConfigurationSpec
  1 type string
  2 limited flowcontrol.v1beta2.LimitedPriorityLevelConfiguration
  3 exempt flowcontrol.v1beta2.ExemptPriorityLevelConfiguration
  flowcontrol.v1beta2.PriorityLevelConfigurationStatus
  1 conditions flowcontrol.v1beta2.PriorityLevelConfigurationCondition list
  flowcontrol.v1beta2.QueuingConfiguration
  1 queues int32
  2 handSize int32
  3 queueLengthLimit int32
  flowcontrol.v1beta2.ResourcePolicyRule
  1 verbs string list null
  2 apiGroups string list null
  3 resources string list null
  4 clusterScope bool omitempty
  5 namespaces string list null
  flowcontrol.v1beta2.ServiceAccountSubject
  1 namespace string
  2 name string
  flowcontrol.v1beta2.Subject
  1 kind string
  2 user flowcontrol.v1beta2.UserSubject
  3 group flowcontrol.v1beta2.GroupSubject
  4 serviceAccount flowcontrol.v1beta2.ServiceAccountSubject
  flowcontrol.v1beta2.UserSubject
  1 name string
  flowcontrol.v1beta3.ExemptPriorityLevelConfiguration
  1 nominalConcurrencyShares int32
  2 lendablePercent int32
  flowcontrol.v1beta3.FlowDistinguisherMethod
  1 type string
  flowcontrol.v1beta3.FlowSchema
  1 metadata meta.v1.ObjectMeta
  2 spec flowcontrol.v1beta3.FlowSchemaSpec
  3 status flowcontrol.v1beta3.FlowSchemaStatus
  flowcontrol.v1beta3.FlowSchemaCondition
  1 type string omitempty
  2 status string omitempty
  3 lastTransitionTime meta.v1.Time
  4 reason string omitempty
  5 message string omitempty
  flowcontrol.v1beta3.FlowSchemaSpec
  1 priorityLevelConfiguration flowcontrol.v1beta3.PriorityLevelConfigurationReference
  2 matchingPrecedence int32
  3 distinguisherMethod flowcontrol.v1beta3.FlowDistinguisherMethod
  4 rules flowcontrol.v1beta3.PolicyRulesWithSubjects list
  flowcontrol.v1beta3.FlowSchemaStatus
  1 conditions flowcontrol.v1beta3.FlowSchemaCondition list
  flowcontrol.v1beta3.GroupSubject
  1 name string
  flowcontrol.v1beta3.LimitResponse
  1 type string
  2 queuing flowcontrol.v1beta3.QueuingConfiguration
  flowcontrol.v1beta3.LimitedPriorityLevelConfiguration
  1 nominalConcurrencyShares int32
  2 limitResponse flowcontrol.v1beta3.LimitResponse
  3 lendablePercent int32
  4 borrowingLimitPercent int32
  flowcontrol.v1beta3.NonResourcePolicyRule
  1 verbs string list null
  6 nonResourceURLs string list null
  flowcontrol.v1beta3.PolicyRulesWithSubjects
  1 subjects flowcontrol.v1beta3.Subject list null
  2 resourceRules flowcontrol.v1beta3.ResourcePolicyRule list
  3 nonResourceRules flowcontrol.v1beta3.NonResourcePolicyRule list
  flowcontrol.v1beta3.PriorityLevelConfiguration
  1 metadata meta.v1.ObjectMeta
  2 spec flowcontrol.v1beta3.PriorityLevelConfigurationSpec
  3 status flowcontrol.v1beta3.PriorityLevelConfigurationStatus
  flowcontrol.v1beta3.PriorityLevelConfigurationCondition
  1 type string omitempty
  2 status string omitempty
  3 lastTransitionTime meta.v1.Time
  4 reason string omitempty
  5 message string omitempty
  flowcontrol.v1beta3.PriorityLevelConfigurationReference
  1 name string
  flowcontrol.v1beta3.PriorityLevelConfigurationSpec
  1 type string
  2 limited flowcontrol.v1beta3.LimitedPriorityLevelConfiguration
  3 exempt flowcontrol.v1beta3.ExemptPriorityLevelConfiguration
  flowcontrol.v1beta3.PriorityLevelConfigurationStatus
  1 conditions flowcontrol.v1beta3.PriorityLevelConfigurationCondition list
  flowcontrol.v1beta3.QueuingConfiguration
  1 queues int32
  2 handSize int32
  3 queueLengthLimit int32
  flowcontrol.v1beta3.ResourcePolicyRule
  1 verbs string list null
  2 apiGroups string list null
  3 resources string list null
  4 clusterScope bool omitempty
  5 namespaces string list null
  flowcontrol.v1beta3.ServiceAccountSubject
  1 namespace string
  2 name string
  flowcontrol.v1beta3.Subject
  1 kind string
  2 user flowcontrol.v1beta3.UserSubject
  3 group flowcontrol.v1beta3.GroupSubject
  4 serviceAccount flowcontrol.v1beta3.ServiceAccountSubject
  flowcontrol.v1beta3.UserSubject
  1 name string
  intstr.IntOrString
  meta.v1.Condition
  1 type string
  2 status string
  3 observedGeneration int64 omitempty
  4 lastTransitionTime meta.v1.Time
  5 reason string
  6 message string
  meta.v1.DeleteOptions
  1 gracePeriodSeconds int64
  2 preconditions meta.v1.Preconditions
  3 orphanDependents bool
  4 propagationPolicy string
  5 dryRun string list
  6 ignoreStoreReadErrorWithClusterBreakingPotential bool
  meta.v1.FieldsV1
  meta.v1.GroupResource
  1 group string
  2 resource string
  meta.v1.LabelSelector
  1 matchLabels string map
  2 matchExpressions meta.v1.LabelSelectorRequirement list
  meta.v1.LabelSelectorRequirement
  1 key string
  2 operator string
  3 values string list
  meta.v1.ManagedFieldsEntry
  1 manager string omitempty
  2 operation string omitempty
  3 apiVersion string omitempty
  4 time meta.v1.Time
  6 fieldsType string omitempty
  7 fieldsV1 meta.v1.FieldsV1
  8 subresource string omitempty
  meta.v1.MicroTime
  meta.v1.ObjectMeta
  1 name string omitempty
  2 generateName string omitempty
  3 namespace string omitempty
  4 selfLink string omitempty
  5 uid string omitempty
  6 resourceVersion string omitempty
  7 generation int64 omitempty
  8 creationTimestamp meta.v1.Time omitempty
  9 deletionTimestamp meta.v1.Time
  10 deletionGracePeriodSeconds int64
  11 labels string map
  12 annotations string map
  13 ownerReferences meta.v1.OwnerReference list
  14 finalizers string list
  15 clusterName string omitempty
  17 managedFields meta.v1.ManagedFieldsEntry list
  meta.v1.OwnerReference
  1 kind string
  3 name string
  4 uid string
  5 apiVersion string
  6 controller bool
  7 blockOwnerDeletion bool
  meta.v1.PartialObjectMetadata
  1 metadata meta.v1.ObjectMeta
  meta.v1.Preconditions
  1 uid string
  2 resourceVersion string
  meta.v1.Time
  networking.v1.HTTPIngressPath
  1 path string omitempty
  2 backend networking.v1.IngressBackend
  3 pathType string null
  networking.v1.HTTPIngressRuleValue
  1 paths networking.v1.HTTPIngressPath list null
  networking.v1.IPAddress
  1 metadata meta.v1.ObjectMeta
  2 spec networking.v1.IPAddressSpec
  networking.v1.IPAddressSpec
  1 parentRef networking.v1.ParentReference
  networking.v1.IPBlock
  1 cidr string
  2 except string list
  networking.v1.Ingress
  1 metadata meta.v1.ObjectMeta
  2 spec networking.v1.IngressSpec
  3 status networking.v1.IngressStatus
  networking.v1.IngressBackend
  3 resource core.v1.TypedLocalObjectReference
  4 service networking.v1.IngressServiceBackend
  networking.v1.IngressClass
  1 metadata meta.v1.ObjectMeta
  2 spec networking.v1.IngressClassSpec
  networking.v1.IngressClassParametersReference
  1 apiGroup string
  2 kind string
  3 name string
  4 scope string null
  5 namespace string
  networking.v1.IngressClassSpec
  1 controller string omitempty
  2 parameters networking.v1.IngressClassParametersReference
  networking.v1.IngressLoadBalancerIngress
  1 ip string omitempty
  2 hostname string omitempty
  4 ports networking.v1.IngressPortStatus list
  networking.v1.IngressLoadBalancerStatus
  1 ingress networking.v1.IngressLoadBalancerIngress list
  networking.v1.IngressPortStatus
  1 port int32
  2 protocol string
  3 error string
  networking.v1.IngressRule
  1 host string omitempty
  2 - networking.v1.IngressRuleValue inline
  networking.v1.IngressRuleValue
  1 http networking.v1.HTTPIngressRuleValue
  networking.v1.IngressServiceBackend
  1 name string
  2 port networking.v1.ServiceBackendPort
  networking.v1.IngressSpec
  1 defaultBackend networking.v1.IngressBackend
  2 tls networking.v1.IngressTLS list
  3 rules networking.v1.IngressRule list
  4 ingressClassName string
  networking.v1.IngressStatus
  1 loadBalancer networking.v1.IngressLoadBalancerStatus
  networking.v1.IngressTLS
  1 hosts string list
  2 secretName string omitempty
  networking.v1.NetworkPolicy
  1 metadata meta.v1.ObjectMeta
  2 spec networking.v1.NetworkPolicySpec
  networking.v1.NetworkPolicyEgressRule
  1 ports networking.v1.NetworkPolicyPort list
  2 to networking.v1.NetworkPolicyPeer list
  networking.v1.NetworkPolicyIngressRule
  1 ports networking.v1.NetworkPolicyPort list
  2 from networking.v1.NetworkPolicyPeer list
  networking.v1.NetworkPolicyPeer
  1 podSelector meta.v1.LabelSelector
  2 namespaceSelector meta.v1.LabelSelector
  3 ipBlock networking.v1.IPBlock
  networking.v1.NetworkPolicyPort
  1 protocol string
  2 port intstr.IntOrString
  3 endPort int32
  networking.v1.NetworkPolicySpec
  1 podSelector meta.v1.LabelSelector
  2 ingress networking.v1.NetworkPolicyIngressRule list
  3 egress networking.v1.NetworkPolicyEgressRule list
  4 policyTypes string list
  networking.v1.ParentReference
  1 group string omitempty
  2 resource string omitempty
  3 namespace string omitempty
  4 name string omitempty
  networking.v1.ServiceBackendPort
  1 name string omitempty
  2 number int32 omitempty
  networking.v1.ServiceCIDR
  1 metadata meta.v1.ObjectMeta
  2 spec networking.v1.ServiceCIDRSpec
  3 status networking.v1.ServiceCIDRStatus
  networking.v1.ServiceCIDRSpec
  1 cidrs string list
  networking.v1.ServiceCIDRStatus
  1 conditions meta.v1.Condition list
  networking.v1beta1.HTTPIngressPath
  1 path string omitempty
  2 backend networking.v1beta1.IngressBackend
  3 pathType string
  networking.v1beta1.HTTPIngressRuleValue
  1 paths networking.v1beta1.HTTPIngressPath list null
  networking.v1beta1.IPAddress
  1 metadata meta.v1.ObjectMeta
  2 spec networking.v1beta1.IPAddressSpec
  networking.v1beta1.IPAddressSpec
  1 parentRef networking.v1beta1.ParentReference
  networking.v1beta1.Ingress
  1 metadata meta.v1.ObjectMeta
  2 spec networking.v1beta1.IngressSpec
  3 status networking.v1beta1.IngressStatus
  networking.v1beta1.IngressBackend
  1 serviceName string omitempty
  2 servicePort intstr.IntOrString
  3 resource core.v1.TypedLocalObjectReference
  networking.v1beta1.IngressClass
  1 metadata meta.v1.ObjectMeta
  2 spec networking.v1beta1.IngressClassSpec
  networking.v1beta1.IngressClassParametersReference
  1 apiGroup string
  2 kind string
  3 name string
  4 scope string null
  5 namespace string
  networking.v1beta1.IngressClassSpec
  1 controller string omitempty
  2 parameters networking.v1beta1.IngressClassParametersReference
  networking.v1beta1.IngressLoadBalancerIngress
  1 ip string omitempty
  2 hostname string omitempty
  4 ports networking.v1beta1.IngressPortStatus list
  networking.v1beta1.IngressLoadBalancerStatus
  1 ingress networking.v1beta1.IngressLoadBalancerIngress list
  networking.v1beta1.IngressPortStatus
  1 port int32
  2 protocol string
  3 error string
  networking.v1beta1.IngressRule
  1 host string omitempty
  2 - networking.v1beta1.IngressRuleValue inline
  networking.v1beta1.IngressRuleValue
  1 http networking.v1beta1.HTTPIngressRuleValue
  networking.v1beta1.IngressSpec
  1 backend networking.v1beta1.IngressBackend
  2 tls networking.v1beta1.IngressTLS list
  3 rules networking.v1beta1.IngressRule list
  4 ingressClassName string
  networking.v1beta1.IngressStatus
  1 loadBalancer networking.v1beta1.IngressLoadBalancerStatus
  networking.v1beta1.IngressTLS
  1 hosts string list
  2 secretName string omitempty
  networking.v1beta1.ParentReference
  1 group string omitempty
  2 resource string omitempty
  3 namespace string omitempty
  4 name string omitempty
  networking.v1beta1.ServiceCIDR
  1 metadata meta.v1.ObjectMeta
  2 spec networking.v1beta1.ServiceCIDRSpec
  3 status networking.v1beta1.ServiceCIDRStatus
  networking.v1beta1.ServiceCIDRSpec
  1 cidrs string list
  networking.v1beta1.ServiceCIDRStatus
  1 conditions meta.v1.Condition list
  node.v1.Overhead
  1 podFixed resource.Quantity map
  node.v1.RuntimeClass
  1 metadata meta.v1.ObjectMeta
  2 handler string
  3 overhead node.v1.Overhead
  4 scheduling node.v1.Scheduling
  node.v1.Scheduling
  1 nodeSelector string map
  2 tolerations core.v1.Toleration list
  node.v1beta1.Overhead
  1 podFixed resource.Quantity map
  node.v1beta1.RuntimeClass
  1 metadata meta.v1.ObjectMeta
  2 handler string
  3 overhead node.v1beta1.Overhead
  4 scheduling node.v1beta1.Scheduling
  node.v1beta1.Scheduling
  1 nodeSelector string map
  2 tolerations core.v1.Toleration list
  policy.v1.Eviction
  1 metadata meta.v1.ObjectMeta
  2 deleteOptions meta.v1.DeleteOptions
  policy.v1.PodDisruptionBudget
  1 metadata meta.v1.ObjectMeta
  2 spec policy.v1.PodDisruptionBudgetSpec
  3 status policy.v1.PodDisruptionBudgetStatus
  policy.v1.PodDisruptionBudgetSpec
  1 minAvailable intstr.IntOrString
  2 selector meta.v1.LabelSelector
  3 maxUnavailable intstr.IntOrString
  4 unhealthyPodEvictionPolicy string
  policy.v1.PodDisruptionBudgetStatus
  1 observedGeneration int64 omitempty
  2 disruptedPods meta.v1.Time map
  3 disruptionsAllowed int32
  4 currentHealthy int32
  5 desiredHealthy int32
  6 expectedPods int32
  7 conditions meta.v1.Condition list
  policy.v1beta1.Eviction
  1 metadata meta.v1.ObjectMeta
  2 deleteOptions meta.v1.DeleteOptions
  policy.v1beta1.PodDisruptionBudget
  1 metadata meta.v1.ObjectMeta
  2 spec policy.v1beta1.PodDisruptionBudgetSpec
  3 status policy.v1beta1.PodDisruptionBudgetStatus
  policy.v1beta1.PodDisruptionBudgetSpec
  1 minAvailable intstr.IntOrString
  2 selector meta.v1.LabelSelector
  3 maxUnavailable intstr.IntOrString
  4 unhealthyPodEvictionPolicy string
  policy.v1beta1.PodDisruptionBudgetStatus
  1 observedGeneration int64 omitempty
  2 disruptedPods meta.v1.Time map
  3 disruptionsAllowed int32
  4 currentHealthy int32
  5 desiredHealthy int32
  6 expectedPods int32
  7 conditions meta.v1.Condition list
  rbac.v1.AggregationRule
  1 clusterRoleSelectors meta.v1.LabelSelector list
  rbac.v1.ClusterRole
  1 metadata meta.v1.ObjectMeta
  2 rules rbac.v1.PolicyRule list null
  3 aggregationRule rbac.v1.AggregationRule
  rbac.v1.ClusterRoleBinding
  1 metadata meta.v1.ObjectMeta
  2 subjects rbac.v1.Subject list
  3 roleRef rbac.v1.RoleRef
  rbac.v1.PolicyRule
  1 verbs string list null
  2 apiGroups string list
  3 resources string list
  4 resourceNames string list
  5 nonResourceURLs string list
  rbac.v1.Role
  1 metadata meta.v1.ObjectMeta
  2 rules rbac.v1.PolicyRule list null
  rbac.v1.RoleBinding
  1 metadata meta.v1.ObjectMeta
  2 subjects rbac.v1.Subject list
  3 roleRef rbac.v1.RoleRef
  rbac.v1.RoleRef
  1 apiGroup string
  2 kind string
  3 name string
  rbac.v1.Subject
  1 kind string
  2 apiGroup string omitempty
  3 name string
  4 namespace string omitempty
  rbac.v1beta1.AggregationRule
  1 clusterRoleSelectors meta.v1.LabelSelector list
  rbac.v1beta1.ClusterRole
  1 metadata meta.v1.ObjectMeta
  2 rules rbac.v1beta1.PolicyRule list null
  3 aggregationRule rbac.v1beta1.AggregationRule
  rbac.v1beta1.ClusterRoleBinding
  1 metadata meta.v1.ObjectMeta
  2 subjects rbac.v1beta1.Subject list
  3 roleRef rbac.v1beta1.RoleRef
  rbac.v1beta1.PolicyRule
  1 verbs string list null
  2 apiGroups string list
  3 resources string list
  4 resourceNames string list
  5 nonResourceURLs string list
  rbac.v1beta1.Role
  1 metadata meta.v1.ObjectMeta
  2 rules rbac.v1beta1.PolicyRule list null
  rbac.v1beta1.RoleBinding
  1 metadata meta.v1.ObjectMeta
  2 subjects rbac.v1beta1.Subject list
  3 roleRef rbac.v1beta1.RoleRef
  rbac.v1beta1.RoleRef
  1 apiGroup string
  2 kind string
  3 name string
  rbac.v1beta1.Subject
  1 kind string
  2 apiGroup string omitempty
  3 name string
  4 namespace string omitempty
  resource.Quantity
  resource.v1.AllocatedDeviceStatus
  1 driver string
  2 pool string
  3 device string
  4 conditions meta.v1.Condition list null
  5 data runtime.RawExtension
  6 networkData resource.v1.NetworkDeviceData
  7 shareID string
  resource.v1.AllocationResult
  1 devices resource.v1.DeviceAllocationResult
  3 nodeSelector core.v1.NodeSelector
  5 allocationTimestamp meta.v1.Time
  resource.v1.CELDeviceSelector
  1 expression string
  resource.v1.CapacityRequestPolicy
  1 default resource.Quantity null
  3 validValues resource.Quantity list
  4 validRange resource.v1.CapacityRequestPolicyRange
  resource.v1.CapacityRequestPolicyRange
  1 min resource.Quantity
  2 max resource.Quantity
  3 step resource.Quantity
  resource.v1.CapacityRequirements
  1 requests resource.Quantity map
  resource.v1.Counter
  1 value resource.Quantity
  resource.v1.CounterSet
  1 name string
  2 counters resource.v1.Counter map
  resource.v1.Device
  1 name string
  2 attributes resource.v1.DeviceAttribute map
  3 capacity resource.v1.DeviceCapacity map
  4 consumesCounters resource.v1.DeviceCounterConsumption list
  5 nodeName string
  6 nodeSelector core.v1.NodeSelector
  7 allNodes bool
  8 taints resource.v1.DeviceTaint list
  9 bindsToNode bool
  10 bindingConditions string list
  11 bindingFailureConditions string list
  12 allowMultipleAllocations bool
  14 nodeAllocatableResources resource.v1.NodeAllocatableResource map
  resource.v1.DeviceAllocationConfiguration
  1 source string
  2 requests string list
  3 - resource.v1.DeviceConfiguration inline
  resource.v1.DeviceAllocationResult
  1 results resource.v1.DeviceRequestAllocationResult list
  2 config resource.v1.DeviceAllocationConfiguration list
  resource.v1.DeviceAttribute
  2 int int64
  3 bool bool
  4 string string
  5 version string
  6 ints int64 list
  7 bools bool list
  8 strings string list
  9 versions string list
  resource.v1.DeviceCapacity
  1 value resource.Quantity
  2 requestPolicy resource.v1.CapacityRequestPolicy
  resource.v1.DeviceClaim
  1 requests resource.v1.DeviceRequest list null
  2 constraints resource.v1.DeviceConstraint list
  3 config resource.v1.DeviceClaimConfiguration list
  resource.v1.DeviceClaimConfiguration
  1 requests string list
  2 - resource.v1.DeviceConfiguration inline
  resource.v1.DeviceClass
  1 metadata meta.v1.ObjectMeta
  2 spec resource.v1.DeviceClassSpec
  resource.v1.DeviceClassConfiguration
  1 - resource.v1.DeviceConfiguration inline
  resource.v1.DeviceClassSpec
  1 selectors resource.v1.DeviceSelector list
  2 config resource.v1.DeviceClassConfiguration list
  4 extendedResourceName string
  resource.v1.DeviceConfiguration
  1 opaque resource.v1.OpaqueDeviceConfiguration
  resource.v1.DeviceConstraint
  1 requests string list
  2 matchAttribute string
  3 distinctAttribute string
  resource.v1.DeviceCounterConsumption
  1 counterSet string
  2 counters resource.v1.Counter map
  resource.v1.DeviceRequest
  1 name string
  2 exactly resource.v1.ExactDeviceRequest
  3 firstAvailable resource.v1.DeviceSubRequest list
  resource.v1.DeviceRequestAllocationResult
  1 request string
  2 driver string
  3 pool string
  4 device string
  5 adminAccess bool
  6 tolerations resource.v1.DeviceToleration list
  7 bindingConditions string list
  8 bindingFailureConditions string list
  9 shareID string
  10 consumedCapacity resource.Quantity map
  11 skipNodeOperations string list
  resource.v1.DeviceSelector
  1 cel resource.v1.CELDeviceSelector
  resource.v1.DeviceSubRequest
  1 name string
  2 deviceClassName string
  3 selectors resource.v1.DeviceSelector list
  4 allocationMode string omitempty
  5 count int64 omitempty
  6 tolerations resource.v1.DeviceToleration list
  7 capacity resource.v1.CapacityRequirements
  resource.v1.DeviceTaint
  1 key string
  2 value string omitempty
  3 effect string
  4 timeAdded meta.v1.Time
  resource.v1.DeviceTaintRule
  1 metadata meta.v1.ObjectMeta
  2 spec resource.v1.DeviceTaintRuleSpec
  3 status resource.v1.DeviceTaintRuleStatus
  resource.v1.DeviceTaintRuleSpec
  1 deviceSelector resource.v1.DeviceTaintSelector
  2 taint resource.v1.DeviceTaint
  resource.v1.DeviceTaintRuleStatus
  1 conditions meta.v1.Condition list
  resource.v1.DeviceTaintSelector
  2 driver string
  3 pool string
  4 device string
  resource.v1.DeviceToleration
  1 key string omitempty
  2 operator string omitempty
  3 value string omitempty
  4 effect string omitempty
  5 tolerationSeconds int64
  resource.v1.ExactDeviceRequest
  1 deviceClassName string
  2 selectors resource.v1.DeviceSelector list
  3 allocationMode string omitempty
  4 count int64 omitempty
  5 adminAccess bool
  6 tolerations resource.v1.DeviceToleration list
  7 capacity resource.v1.CapacityRequirements
  resource.v1.NetworkDeviceData
  1 interfaceName string omitempty
  2 ips string list
  3 hardwareAddress string omitempty
  resource.v1.NodeAllocatableMapping
  1 capacityKey string
  2 capacityMultiplier resource.Quantity
  3 deviceMultiplier resource.Quantity
  resource.v1.NodeAllocatableOverhead
  1 perPod resource.Quantity
  2 perContainer resource.Quantity
  resource.v1.NodeAllocatableResource
  3 mapping resource.v1.NodeAllocatableMapping
  4 overhead resource.v1.NodeAllocatableOverhead
  resource.v1.OpaqueDeviceConfiguration
  1 driver string
  2 parameters runtime.RawExtension
  resource.v1.ResourceClaim
  1 metadata meta.v1.ObjectMeta
  2 spec resource.v1.ResourceClaimSpec
  3 status resource.v1.ResourceClaimStatus
  resource.v1.ResourceClaimConsumerReference
  1 apiGroup string omitempty
  3 resource string
  4 name string
  5 uid string
  resource.v1.ResourceClaimSpec
  1 devices resource.v1.DeviceClaim
  resource.v1.ResourceClaimStatus
  1 allocation resource.v1.AllocationResult
  2 reservedFor resource.v1.ResourceClaimConsumerReference list
  4 devices resource.v1.AllocatedDeviceStatus list
  resource.v1.ResourceClaimTemplate
  1 metadata meta.v1.ObjectMeta
  2 spec resource.v1.ResourceClaimTemplateSpec
  resource.v1.ResourceClaimTemplateSpec
  1 metadata meta.v1.ObjectMeta
  2 spec resource.v1.ResourceClaimSpec
  resource.v1.ResourcePool
  1 name string
  2 generation int64
  3 resourceSliceCount int64
  resource.v1.ResourceSlice
  1 metadata meta.v1.ObjectMeta
  2 spec resource.v1.ResourceSliceSpec
  resource.v1.ResourceSliceSpec
  1 driver string
  2 pool resource.v1.ResourcePool
  3 nodeName string
  4 nodeSelector core.v1.NodeSelector
  5 allNodes bool
  6 devices resource.v1.Device list
  7 perDeviceNodeSelection bool
  8 sharedCounters resource.v1.CounterSet list
  9 partitionTypeAttribute string
  10 skipNodeOperations string list
  resource.v1beta1.AllocatedDeviceStatus
  1 driver string
  2 pool string
  3 device string
  4 conditions meta.v1.Condition list null
  5 data runtime.RawExtension
  6 networkData resource.v1beta1.NetworkDeviceData
  7 shareID string
  resource.v1beta1.AllocationResult
  1 devices resource.v1beta1.DeviceAllocationResult
  3 nodeSelector core.v1.NodeSelector
  5 allocationTimestamp meta.v1.Time
  resource.v1beta1.BasicDevice
  1 attributes resource.v1beta1.DeviceAttribute map
  2 capacity resource.v1beta1.DeviceCapacity map
  3 consumesCounters resource.v1beta1.DeviceCounterConsumption list
  4 nodeName string
  5 nodeSelector core.v1.NodeSelector
  6 allNodes bool
  7 taints resource.v1beta1.DeviceTaint list
  8 bindsToNode bool
  9 bindingConditions string list
  10 bindingFailureConditions string list
  11 allowMultipleAllocations bool
  14 nodeAllocatableResources resource.v1beta1.NodeAllocatableResource map
  resource.v1beta1.CELDeviceSelector
  1 expression string
  resource.v1beta1.CapacityRequestPolicy
  1 default resource.Quantity null
  3 validValues resource.Quantity list
  4 validRange resource.v1beta1.CapacityRequestPolicyRange
  resource.v1beta1.CapacityRequestPolicyRange
  1 min resource.Quantity
  2 max resource.Quantity
  3 step resource.Quantity
  resource.v1beta1.CapacityRequirements
  1 requests resource.Quantity map
  resource.v1beta1.Counter
  1 value resource.Quantity
  resource.v1beta1.CounterSet
  1 name string
  2 counters resource.v1beta1.Counter map
  resource.v1beta1.Device
  1 name string
  2 basic resource.v1beta1.BasicDevice
  resource.v1beta1.DeviceAllocationConfiguration
  1 source string
  2 requests string list
  3 - resource.v1beta1.DeviceConfiguration inline
  resource.v1beta1.DeviceAllocationResult
  1 results resource.v1beta1.DeviceRequestAllocationResult list
  2 config resource.v1beta1.DeviceAllocationConfiguration list
  resource.v1beta1.DeviceAttribute
  2 int int64
  3 bool bool
  4 string string
  5 version string
  6 ints int64 list
  7 bools bool list
  8 strings string list
  9 versions string list
  resource.v1beta1.DeviceCapacity
  1 value resource.Quantity
  2 requestPolicy resource.v1beta1.CapacityRequestPolicy
  resource.v1beta1.DeviceClaim
  1 requests resource.v1beta1.DeviceRequest list null
  2 constraints resource.v1beta1.DeviceConstraint list
  3 config resource.v1beta1.DeviceClaimConfiguration list
  resource.v1beta1.DeviceClaimConfiguration
  1 requests string list
  2 - resource.v1beta1.DeviceConfiguration inline
  resource.v1beta1.DeviceClass
  1 metadata meta.v1.ObjectMeta
  2 spec resource.v1beta1.DeviceClassSpec
  resource.v1beta1.DeviceClassConfiguration
  1 - resource.v1beta1.DeviceConfiguration inline
  resource.v1beta1.DeviceClassSpec
  1 selectors resource.v1beta1.DeviceSelector list
  2 config resource.v1beta1.DeviceClassConfiguration list
  4 extendedResourceName string
  resource.v1beta1.DeviceConfiguration
  1 opaque resource.v1beta1.OpaqueDeviceConfiguration
  resource.v1beta1.DeviceConstraint
  1 requests string list
  2 matchAttribute string
  3 distinctAttribute string
  resource.v1beta1.DeviceCounterConsumption
  1 counterSet string
  2 counters resource.v1beta1.Counter map
  resource.v1beta1.DeviceRequest
  1 name string
  2 deviceClassName string
  3 selectors resource.v1beta1.DeviceSelector list
  4 allocationMode string omitempty
  5 count int64 omitempty
  6 adminAccess bool
  7 firstAvailable resource.v1beta1.DeviceSubRequest list
  8 tolerations resource.v1beta1.DeviceToleration list
  9 capacity resource.v1beta1.CapacityRequirements
  resource.v1beta1.DeviceRequestAllocationResult
  1 request string
  2 driver string
  3 pool string
  4 device string
  5 adminAccess bool
  6 tolerations resource.v1beta1.DeviceToleration list
  7 bindingConditions string list
  8 bindingFailureConditions string list
  9 shareID string
  10 consumedCapacity resource.Quantity map
  11 skipNodeOperations string list
  resource.v1beta1.DeviceSelector
  1 cel resource.v1beta1.CELDeviceSelector
  resource.v1beta1.DeviceSubRequest
  1 name string
  2 deviceClassName string
  3 selectors resource.v1beta1.DeviceSelector list
  4 allocationMode string omitempty
  5 count int64 omitempty
  7 tolerations resource.v1beta1.DeviceToleration list
  8 capacity resource.v1beta1.CapacityRequirements
  resource.v1beta1.DeviceTaint
  1 key string
  2 value string omitempty
  3 effect string
  4 timeAdded meta.v1.Time
  resource.v1beta1.DeviceToleration
  1 key string omitempty
  2 operator string omitempty
  3 value string omitempty
  4 effect string omitempty
  5 tolerationSeconds int64
  resource.v1beta1.NetworkDeviceData
  1 interfaceName string omitempty
  2 ips string list
  3 hardwareAddress string omitempty
  resource.v1beta1.NodeAllocatableMapping
  1 capacityKey string
  2 capacityMultiplier resource.Quantity
  3 deviceMultiplier resource.Quantity
  resource.v1beta1.NodeAllocatableOverhead
  1 perPod resource.Quantity
  2 perContainer resource.Quantity
  resource.v1beta1.NodeAllocatableResource
  3 mapping resource.v1beta1.NodeAllocatableMapping
  4 overhead resource.v1beta1.NodeAllocatableOverhead
  resource.v1beta1.OpaqueDeviceConfiguration
  1 driver string
  2 parameters runtime.RawExtension
  resource.v1beta1.ResourceClaim
  1 metadata meta.v1.ObjectMeta
  2 spec resource.v1beta1.ResourceClaimSpec
  3 status resource.v1beta1.ResourceClaimStatus
  resource.v1beta1.ResourceClaimConsumerReference
  1 apiGroup string omitempty
  3 resource string
  4 name string
  5 uid string
  resource.v1beta1.ResourceClaimSpec
  1 devices resource.v1beta1.DeviceClaim
  resource.v1beta1.ResourceClaimStatus
  1 allocation resource.v1beta1.AllocationResult
  2 reservedFor resource.v1beta1.ResourceClaimConsumerReference list
  4 devices resource.v1beta1.AllocatedDeviceStatus list
  resource.v1beta1.ResourceClaimTemplate
  1 metadata meta.v1.ObjectMeta
  2 spec resource.v1beta1.ResourceClaimTemplateSpec
  resource.v1beta1.ResourceClaimTemplateSpec
  1 metadata meta.v1.ObjectMeta
  2 spec resource.v1beta1.ResourceClaimSpec
  resource.v1beta1.ResourcePool
  1 name string
  2 generation int64
  3 resourceSliceCount int64
  resource.v1beta1.ResourceSlice
  1 metadata meta.v1.ObjectMeta
  2 spec resource.v1beta1.ResourceSliceSpec
  resource.v1beta1.ResourceSliceSpec
  1 driver string
  2 pool resource.v1beta1.ResourcePool
  3 nodeName string omitempty
  4 nodeSelector core.v1.NodeSelector
  5 allNodes bool omitempty
  6 devices resource.v1beta1.Device list
  7 perDeviceNodeSelection bool
  8 sharedCounters resource.v1beta1.CounterSet list
  9 partitionTypeAttribute string
  10 skipNodeOperations string list
  resource.v1beta2.AllocatedDeviceStatus
  1 driver string
  2 pool string
  3 device string
  4 conditions meta.v1.Condition list null
  5 data runtime.RawExtension
  6 networkData resource.v1beta2.NetworkDeviceData
  7 shareID string
  resource.v1beta2.AllocationResult
  1 devices resource.v1beta2.DeviceAllocationResult
  3 nodeSelector core.v1.NodeSelector
  5 allocationTimestamp meta.v1.Time
  resource.v1beta2.CELDeviceSelector
  1 expression string
  resource.v1beta2.CapacityRequestPolicy
  1 default resource.Quantity null
  3 validValues resource.Quantity list
  4 validRange resource.v1beta2.CapacityRequestPolicyRange
  resource.v1beta2.CapacityRequestPolicyRange
  1 min resource.Quantity
  2 max resource.Quantity
  3 step resource.Quantity
  resource.v1beta2.CapacityRequirements
  1 requests resource.Quantity map
  resource.v1beta2.Counter
  1 value resource.Quantity
  resource.v1beta2.CounterSet
  1 name string
  2 counters resource.v1beta2.Counter map
  resource.v1beta2.Device
  1 name string
  2 attributes resource.v1beta2.DeviceAttribute map
  3 capacity resource.v1beta2.DeviceCapacity map
  4 consumesCounters resource.v1beta2.DeviceCounterConsumption list
  5 nodeName string
  6 nodeSelector core.v1.NodeSelector
  7 allNodes bool
  8 taints resource.v1beta2.DeviceTaint list
  9 bindsToNode bool
  10 bindingConditions string list
  11 bindingFailureConditions string list
  12 allowMultipleAllocations bool
  14 nodeAllocatableResources resource.v1beta2.NodeAllocatableResource map
  resource.v1beta2.DeviceAllocationConfiguration
  1 source string
  2 requests string list
  3 - resource.v1beta2.DeviceConfiguration inline
  resource.v1beta2.DeviceAllocationResult
  1 results resource.v1beta2.DeviceRequestAllocationResult list
  2 config resource.v1beta2.DeviceAllocationConfiguration list
  resource.v1beta2.DeviceAttribute
  2 int int64
  3 bool bool
  4 string string
  5 version string
  6 ints int64 list
  7 bools bool list
  8 strings string list
  9 versions string list
  resource.v1beta2.DeviceCapacity
  1 value resource.Quantity
  2 requestPolicy resource.v1beta2.CapacityRequestPolicy
  resource.v1beta2.DeviceClaim
  1 requests resource.v1beta2.DeviceRequest list null
  2 constraints resource.v1beta2.DeviceConstraint list
  3 config resource.v1beta2.DeviceClaimConfiguration list
  resource.v1beta2.DeviceClaimConfiguration
  1 requests string list
  2 - resource.v1beta2.DeviceConfiguration inline
  resource.v1beta2.DeviceClass
  1 metadata meta.v1.ObjectMeta
  2 spec resource.v1beta2.DeviceClassSpec
  resource.v1beta2.DeviceClassConfiguration
  1 - resource.v1beta2.DeviceConfiguration inline
  resource.v1beta2.DeviceClassSpec
  1 selectors resource.v1beta2.DeviceSelector list
  2 config resource.v1beta2.DeviceClassConfiguration list
  4 extendedResourceName string
  resource.v1beta2.DeviceConfiguration
  1 opaque resource.v1beta2.OpaqueDeviceConfiguration
  resource.v1beta2.DeviceConstraint
  1 requests string list
  2 matchAttribute string
  3 distinctAttribute string
  resource.v1beta2.DeviceCounterConsumption
  1 counterSet string
  2 counters resource.v1beta2.Counter map
  resource.v1beta2.DeviceRequest
  1 name string
  2 exactly resource.v1beta2.ExactDeviceRequest
  3 firstAvailable resource.v1beta2.DeviceSubRequest list
  resource.v1beta2.DeviceRequestAllocationResult
  1 request string
  2 driver string
  3 pool string
  4 device string
  5 adminAccess bool
  6 tolerations resource.v1beta2.DeviceToleration list
  7 bindingConditions string list
  8 bindingFailureConditions string list
  9 shareID string
  10 consumedCapacity resource.Quantity map
  11 skipNodeOperations string list
  resource.v1beta2.DeviceSelector
  1 cel resource.v1beta2.CELDeviceSelector
  resource.v1beta2.DeviceSubRequest
  1 name string
  2 deviceClassName string
  3 selectors resource.v1beta2.DeviceSelector list
  4 allocationMode string omitempty
  5 count int64 omitempty
  6 tolerations resource.v1beta2.DeviceToleration list
  7 capacity resource.v1beta2.CapacityRequirements
  resource.v1beta2.DeviceTaint
  1 key string
  2 value string omitempty
  3 effect string
  4 timeAdded meta.v1.Time
  resource.v1beta2.DeviceTaintRule
  1 metadata meta.v1.ObjectMeta
  2 spec resource.v1beta2.DeviceTaintRuleSpec
  3 status resource.v1beta2.DeviceTaintRuleStatus
  resource.v1beta2.DeviceTaintRuleSpec
  1 deviceSelector resource.v1beta2.DeviceTaintSelector
  2 taint resource.v1beta2.DeviceTaint
  resource.v1beta2.DeviceTaintRuleStatus
  1 conditions meta.v1.Condition list
  resource.v1beta2.DeviceTaintSelector
  2 driver string
  3 pool string
  4 device string
  resource.v1beta2.DeviceToleration
  1 key string omitempty
  2 operator string omitempty
  3 value string omitempty
  4 effect string omitempty
  5 tolerationSeconds int64
  resource.v1beta2.ExactDeviceRequest
  1 deviceClassName string
  2 selectors resource.v1beta2.DeviceSelector list
  3 allocationMode string omitempty
  4 count int64 omitempty
  5 adminAccess bool
  6 tolerations resource.v1beta2.DeviceToleration list
  7 capacity resource.v1beta2.CapacityRequirements
  resource.v1beta2.NetworkDeviceData
  1 interfaceName string omitempty
  2 ips string list
  3 hardwareAddress string omitempty
  resource.v1beta2.NodeAllocatableMapping
  1 capacityKey string
  2 capacityMultiplier resource.Quantity
  3 deviceMultiplier resource.Quantity
  resource.v1beta2.NodeAllocatableOverhead
  1 perPod resource.Quantity
  2 perContainer resource.Quantity
  resource.v1beta2.NodeAllocatableResource
  3 mapping resource.v1beta2.NodeAllocatableMapping
  4 overhead resource.v1beta2.NodeAllocatableOverhead
  resource.v1beta2.OpaqueDeviceConfiguration
  1 driver string
  2 parameters runtime.RawExtension
  resource.v1beta2.ResourceClaim
  1 metadata meta.v1.ObjectMeta
  2 spec resource.v1beta2.ResourceClaimSpec
  3 status resource.v1beta2.ResourceClaimStatus
  resource.v1beta2.ResourceClaimConsumerReference
  1 apiGroup string omitempty
  3 resource string
  4 name string
  5 uid string
  resource.v1beta2.ResourceClaimSpec
  1 devices resource.v1beta2.DeviceClaim
  resource.v1beta2.ResourceClaimStatus
  1 allocation resource.v1beta2.AllocationResult
  2 reservedFor resource.v1beta2.ResourceClaimConsumerReference list
  4 devices resource.v1beta2.AllocatedDeviceStatus list
  resource.v1beta2.ResourceClaimTemplate
  1 metadata meta.v1.ObjectMeta
  2 spec resource.v1beta2.ResourceClaimTemplateSpec
  resource.v1beta2.ResourceClaimTemplateSpec
  1 metadata meta.v1.ObjectMeta
  2 spec resource.v1beta2.ResourceClaimSpec
  resource.v1beta2.ResourcePool
  1 name string
  2 generation int64
  3 resourceSliceCount int64
  resource.v1beta2.ResourceSlice
  1 metadata meta.v1.ObjectMeta
  2 spec resource.v1beta2.ResourceSliceSpec
  resource.v1beta2.ResourceSliceSpec
  1 driver string
  2 pool resource.v1beta2.ResourcePool
  3 nodeName string
  4 nodeSelector core.v1.NodeSelector
  5 allNodes bool
  6 devices resource.v1beta2.Device list
  7 perDeviceNodeSelection bool
  8 sharedCounters resource.v1beta2.CounterSet list
  9 partitionTypeAttribute string
  10 skipNodeOperations string list
  runtime.RawExtension
  scheduling.v1.PriorityClass
  1 metadata meta.v1.ObjectMeta
  2 value int32
  3 globalDefault bool omitempty
  4 description string omitempty
  5 preemptionPolicy string
  scheduling.v1alpha3.TopologyConstraint
  1 key string
  scheduling.v1alpha3.WorkloadPodGroupAllDisruptionMode
  scheduling.v1alpha3.WorkloadPodGroupBasicSchedulingPolicy
  scheduling.v1alpha3.WorkloadPodGroupDisruptionMode
  1 single scheduling.v1alpha3.WorkloadPodGroupSingleDisruptionMode
  2 all scheduling.v1alpha3.WorkloadPodGroupAllDisruptionMode
  scheduling.v1alpha3.WorkloadPodGroupGangSchedulingPolicy
  1 minCount int32
  scheduling.v1alpha3.WorkloadPodGroupResourceClaim
  1 name string
  2 resourceClaimName string
  3 resourceClaimTemplateName string
  scheduling.v1alpha3.WorkloadPodGroupSchedulingConstraints
  1 topology scheduling.v1alpha3.TopologyConstraint list
  scheduling.v1alpha3.WorkloadPodGroupSchedulingPolicy
  1 basic scheduling.v1alpha3.WorkloadPodGroupBasicSchedulingPolicy
  2 gang scheduling.v1alpha3.WorkloadPodGroupGangSchedulingPolicy
  scheduling.v1alpha3.WorkloadPodGroupSingleDisruptionMode
  scheduling.v1beta1.AllCompositeDisruptionMode
  scheduling.v1beta1.AllDisruptionMode
  scheduling.v1beta1.BasicSchedulingPolicy
  scheduling.v1beta1.CompositeBasicSchedulingPolicy
  scheduling.v1beta1.CompositeDisruptionMode
  1 single scheduling.v1beta1.SingleCompositeDisruptionMode
  2 all scheduling.v1beta1.AllCompositeDisruptionMode
  scheduling.v1beta1.CompositeGangSchedulingPolicy
  1 minGroupCount int32
  scheduling.v1beta1.CompositePodGroupSchedulingConstraints
  1 topology scheduling.v1beta1.TopologyConstraint list
  scheduling.v1beta1.CompositePodGroupSchedulingPolicy
  1 basic scheduling.v1beta1.CompositeBasicSchedulingPolicy
  2 gang scheduling.v1beta1.CompositeGangSchedulingPolicy
  scheduling.v1beta1.CompositePodGroupTemplate
  1 name string
  2 schedulingPolicy scheduling.v1beta1.CompositePodGroupSchedulingPolicy
  3 schedulingConstraints scheduling.v1beta1.CompositePodGroupSchedulingConstraints
  4 disruptionMode scheduling.v1beta1.CompositeDisruptionMode
  5 priorityClassName string omitempty
  6 priority int32
  7 preemptionPolicy string
  8 podGroupTemplates scheduling.v1beta1.PodGroupTemplate list
  9 compositePodGroupTemplates scheduling.v1beta1.CompositePodGroupTemplate list
  scheduling.v1beta1.DisruptionMode
  1 single scheduling.v1beta1.SingleDisruptionMode
  2 all scheduling.v1beta1.AllDisruptionMode
  scheduling.v1beta1.GangSchedulingPolicy
  1 minCount int32
  scheduling.v1beta1.PodGroup
  1 metadata meta.v1.ObjectMeta
  2 spec scheduling.v1beta1.PodGroupSpec
  3 status scheduling.v1beta1.PodGroupStatus
  scheduling.v1beta1.PodGroupResourceClaim
  1 name string
  2 resourceClaimName string
  3 resourceClaimTemplateName string
  scheduling.v1beta1.PodGroupResourceClaimStatus
  1 name string
  2 resourceClaimName string
  scheduling.v1beta1.PodGroupSchedulingConstraints
  1 topology scheduling.v1beta1.TopologyConstraint list
  scheduling.v1beta1.PodGroupSchedulingPolicy
  1 basic scheduling.v1beta1.BasicSchedulingPolicy
  2 gang scheduling.v1beta1.GangSchedulingPolicy
  scheduling.v1beta1.PodGroupSpec
  1 parentCompositePodGroupName string
  2 workloadRef scheduling.v1beta1.WorkloadReference
  3 schedulingPolicy scheduling.v1beta1.PodGroupSchedulingPolicy
  4 schedulingConstraints scheduling.v1beta1.PodGroupSchedulingConstraints
  5 resourceClaims scheduling.v1beta1.PodGroupResourceClaim list
  6 disruptionMode scheduling.v1beta1.DisruptionMode
  7 priorityClassName string omitempty
  8 priority int32
  9 preemptionPolicy string
  scheduling.v1beta1.PodGroupStatus
  1 conditions meta.v1.Condition list
  2 resourceClaimStatuses scheduling.v1beta1.PodGroupResourceClaimStatus list
  scheduling.v1beta1.PodGroupTemplate
  1 name string
  2 schedulingPolicy scheduling.v1beta1.PodGroupSchedulingPolicy
  3 schedulingConstraints scheduling.v1beta1.PodGroupSchedulingConstraints null
  4 resourceClaims scheduling.v1beta1.PodGroupResourceClaim list
  5 disruptionMode scheduling.v1beta1.DisruptionMode
  6 priorityClassName string omitempty
  7 priority int32
  8 preemptionPolicy string
  scheduling.v1beta1.PriorityClass
  1 metadata meta.v1.ObjectMeta
  2 value int32
  3 globalDefault bool omitempty
  4 description string omitempty
  5 preemptionPolicy string
  scheduling.v1beta1.SingleCompositeDisruptionMode
  scheduling.v1beta1.SingleDisruptionMode
  scheduling.v1beta1.TopologyConstraint
  1 key string
  scheduling.v1beta1.TypedLocalObjectReference
  1 apiGroup string omitempty
  2 kind string
  3 name string
  scheduling.v1beta1.Workload
  1 metadata meta.v1.ObjectMeta
  2 spec scheduling.v1beta1.WorkloadSpec
  scheduling.v1beta1.WorkloadReference
  1 workloadName string
  2 templateName string
  scheduling.v1beta1.WorkloadSpec
  1 controllerRef scheduling.v1beta1.TypedLocalObjectReference
  2 podGroupTemplates scheduling.v1beta1.PodGroupTemplate list null
  3 compositePodGroupTemplates scheduling.v1beta1.CompositePodGroupTemplate list
  storage.v1.CSIDriver
  1 metadata meta.v1.ObjectMeta
  2 spec storage.v1.CSIDriverSpec
  storage.v1.CSIDriverSpec
  1 attachRequired bool
  2 podInfoOnMount bool
  3 volumeLifecycleModes string list
  4 storageCapacity bool
  5 fsGroupPolicy string
  6 tokenRequests storage.v1.TokenRequest list
  7 requiresRepublish bool
  8 seLinuxMount bool
  9 nodeAllocatableUpdatePeriodSeconds int64
  10 serviceAccountTokenInSecrets bool
  11 preventPodSchedulingIfMissing bool
  storage.v1.CSINode
  1 metadata meta.v1.ObjectMeta
  2 spec storage.v1.CSINodeSpec
  3 status storage.v1.CSINodeStatus
  storage.v1.CSINodeDriver
  1 name string
  2 nodeID string
  3 topologyKeys string list null
  4 allocatable storage.v1.VolumeNodeResources
  storage.v1.CSINodeSpec
  1 drivers storage.v1.CSINodeDriver list null
  storage.v1.CSINodeStatus
  1 storageHealth storage.v1.StorageHealth list
  storage.v1.CSIStorageCapacity
  1 metadata meta.v1.ObjectMeta
  2 nodeTopology meta.v1.LabelSelector
  3 storageClassName string
  4 capacity resource.Quantity
  5 maximumVolumeSize resource.Quantity
  storage.v1.StorageClass
  1 metadata meta.v1.ObjectMeta
  2 provisioner string
  3 parameters string map
  4 reclaimPolicy string
  5 mountOptions string list
  6 allowVolumeExpansion bool
  7 volumeBindingMode string
  8 allowedTopologies core.v1.TopologySelectorTerm list
  storage.v1.StorageHealth
  1 name string
  2 healthConditions storage.v1.StorageHealthCondition list
  storage.v1.StorageHealthCondition
  1 status string
  2 reason string
  3 message string omitempty
  4 accessMode string
  5 volumeMode string
  6 lastTransitionTime meta.v1.Time
  storage.v1.TokenRequest
  1 audience string
  2 expirationSeconds int64
  storage.v1.VolumeAttachment
  1 metadata meta.v1.ObjectMeta
  2 spec storage.v1.VolumeAttachmentSpec
  3 status storage.v1.VolumeAttachmentStatus
  storage.v1.VolumeAttachmentSource
  1 persistentVolumeName string
  2 inlineVolumeSpec core.v1.PersistentVolumeSpec
  storage.v1.VolumeAttachmentSpec
  1 attacher string
  2 source storage.v1.VolumeAttachmentSource
  3 nodeName string
  storage.v1.VolumeAttachmentStatus
  1 attached bool
  2 attachmentMetadata string map
  3 attachError storage.v1.VolumeError
  4 detachError storage.v1.VolumeError
  storage.v1.VolumeAttributesClass
  1 metadata meta.v1.ObjectMeta
  2 driverName string
  3 parameters string map
  storage.v1.VolumeError
  1 time meta.v1.Time
  2 message string omitempty
  3 errorCode int32
  storage.v1.VolumeNodeResources
  1 count int32
  storage.v1beta1.CSIDriver
  1 metadata meta.v1.ObjectMeta
  2 spec storage.v1beta1.CSIDriverSpec
  storage.v1beta1.CSIDriverSpec
  1 attachRequired bool
  2 podInfoOnMount bool
  3 volumeLifecycleModes string list
  4 storageCapacity bool
  5 fsGroupPolicy string
  6 tokenRequests storage.v1beta1.TokenRequest list
  7 requiresRepublish bool
  8 seLinuxMount bool
  9 nodeAllocatableUpdatePeriodSeconds int64
  10 serviceAccountTokenInSecrets bool
  11 preventPodSchedulingIfMissing bool
  storage.v1beta1.CSINode
  1 metadata meta.v1.ObjectMeta
  2 spec storage.v1beta1.CSINodeSpec
  3 status storage.v1beta1.CSINodeStatus
  storage.v1beta1.CSINodeDriver
  1 name string
  2 nodeID string
  3 topologyKeys string list null
  4 allocatable storage.v1beta1.VolumeNodeResources
  storage.v1beta1.CSINodeSpec
  1 drivers storage.v1beta1.CSINodeDriver list null
  storage.v1beta1.CSINodeStatus
  1 storageHealth storage.v1beta1.StorageHealth list
  storage.v1beta1.CSIStorageCapacity
  1 metadata meta.v1.ObjectMeta
  2 nodeTopology meta.v1.LabelSelector
  3 storageClassName string
  4 capacity resource.Quantity
  5 maximumVolumeSize resource.Quantity
  storage.v1beta1.StorageClass
  1 metadata meta.v1.ObjectMeta
  2 provisioner string
  3 parameters string map
  4 reclaimPolicy string
  5 mountOptions string list
  6 allowVolumeExpansion bool
  7 volumeBindingMode string
  8 allowedTopologies core.v1.TopologySelectorTerm list
  storage.v1beta1.StorageHealth
  1 name string
  2 healthConditions storage.v1beta1.StorageHealthCondition list
  storage.v1beta1.StorageHealthCondition
  1 status string
  2 reason string
  3 message string omitempty
  4 accessMode string
  5 volumeMode string
  6 lastTransitionTime meta.v1.Time
  storage.v1beta1.TokenRequest
  1 audience string
  2 expirationSeconds int64
  storage.v1beta1.VolumeAttachment
  1 metadata meta.v1.ObjectMeta
  2 spec storage.v1beta1.VolumeAttachmentSpec
  3 status storage.v1beta1.VolumeAttachmentStatus
  storage.v1beta1.VolumeAttachmentSource
  1 persistentVolumeName string
  2 inlineVolumeSpec core.v1.PersistentVolumeSpec
  storage.v1beta1.VolumeAttachmentSpec
  1 attacher string
  2 source storage.v1beta1.VolumeAttachmentSource
  3 nodeName string
  storage.v1beta1.VolumeAttachmentStatus
  1 attached bool
  2 attachmentMetadata string map
  3 attachError storage.v1beta1.VolumeError
  4 detachError storage.v1beta1.VolumeError
  storage.v1beta1.VolumeAttributesClass
  1 metadata meta.v1.ObjectMeta
  2 driverName string
  3 parameters string map
  storage.v1beta1.VolumeError
  1 time meta.v1.Time
  2 message string omitempty
  3 errorCode int32
  storage.v1beta1.VolumeNodeResources
  1 count int32
  storagemigration.v1.StorageVersionMigration
  1 metadata meta.v1.ObjectMeta
  2 spec storagemigration.v1.StorageVersionMigrationSpec
  3 status storagemigration.v1.StorageVersionMigrationStatus
  storagemigration.v1.StorageVersionMigrationSpec
  1 resource meta.v1.GroupResource
  storagemigration.v1.StorageVersionMigrationStatus
  1 conditions meta.v1.Condition list
  2 resourceVersion string omitempty
  storagemigration.v1beta1.StorageVersionMigration
  1 metadata meta.v1.ObjectMeta
  2 spec storagemigration.v1beta1.StorageVersionMigrationSpec
  3 status storagemigration.v1beta1.StorageVersionMigrationStatus
  storagemigration.v1beta1.StorageVersionMigrationSpec
  1 resource meta.v1.GroupResource
  storagemigration.v1beta1.StorageVersionMigrationStatus
  1 conditions meta.v1.Condition list
  2 resourceVersion string omitempty
  """
