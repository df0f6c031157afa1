{{/* SPDX-License-Identifier: Apache-2.0
The functions of kops' templates that helm lacks, or has otherwise. Each gets its arguments as a list, after the place of the call.
kopslite.data gives the channel and the environment. */}}

{{- define "kopslite.require" -}}
  {{- $value := index . 1 -}}
  {{- range $key := splitList "." (index . 2) -}}
    {{- if kindIs "map" $value -}}
      {{- if not (hasKey $value $key) -}}
        {{- fail (printf "<%s> there is no value %s" (first $) (index $ 2)) -}}
      {{- end -}}
      {{- $value = index $value $key -}}
    {{- else if kindIs "invalid" $value -}}
      {{- fail (printf "<%s> there is no value %s" (first $) (index $ 2)) -}}
    {{- end -}}
  {{- end -}}
  present
{{- end -}}

{{/* Neither the first line nor an empty one is indented. */}}
{{- define "kopslite.indent" -}}
  {{- regexReplaceAll "\n([^\n])" (index . 2) (printf "\n%s${1}" (repeat (int (index . 1)) " ")) -}}
{{- end -}}

{{- define "kopslite.env" -}}
  {{- get (include "kopslite.data" . | fromJson).environment (index . 1) -}}
{{- end -}}

{{- define "kopslite.expandenv" -}}
  {{- range regexFindAll `\$\w+|\$\{\w+\}|\$|[^$]+` (index . 1) -1 -}}
    {{- if regexMatch `^\$.` . -}}
      {{- include "kopslite.env" (list "" (trimAll "${}" .)) -}}
    {{- else -}}
      {{- . -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{- define "kopslite.ChannelRecommendedKopsKubernetesVersion" -}}
  {{- (include "kopslite.data" . | fromJson).newest -}}
{{- end -}}

{{- define "kopslite.ChannelRecommendedKubernetesUpgradeVersion" -}}
  {{- $present := semver (toString (index . 1)) -}}
  {{- $next := get (include "kopslite.data" . | fromJson).upgrades (toString $present.Minor) -}}
  {{- $next = required (printf "<%s> the channel recommends nothing for %s" (first .) $present) $next -}}
  {{- ternary $next $present.String ($present.LessThan (semver $next)) -}}
{{- end -}}

{{- define "kopslite.ChannelRecommendedImage" -}}
  {{- $found := "" -}}
  {{- range (include "kopslite.data" . | fromJson).images -}}
    {{- $fits := and (eq .providerID (index $ 1)) (eq (.architectureID | default (index $ 3)) (index $ 3)) -}}
    {{- if and (not $found) $fits (semverCompare (.kubernetesVersion | default "*") (toString (index $ 2))) -}}
      {{- $found = .name -}}
    {{- end -}}
  {{- end -}}
  {{- required (printf "<%s> the channel has no image for %v" (first .) (rest .)) $found -}}
{{- end -}}
