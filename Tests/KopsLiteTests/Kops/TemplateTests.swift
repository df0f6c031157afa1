// SPDX-License-Identifier: Apache-2.0
import TestSupport
import Testing

@testable import CommandTesting

@Suite(.tier(.integration), .enabled(if: AddonCorpus.hasHelm, "helm is missing: run Tests/tools/test-helm"))
struct TemplateTests {
    private func render(_ template: String, _ options: String = "") async -> Bench.Result {
        var bench = Bench()
        bench.environment["KOPSLITE_HELM"] = AddonCorpus.helm
        bench.environment["TEAM"] = "a\"{{b"
        bench.files = [
            "a.tpl": template, "v.yaml": "a: {b: 1, c: x}\nzones: [p, q]\nnothing:\n",
            "w.yaml": "\u{FEFF}a: {b: 2}\r\n", "bad.yaml": "a: [\n",
            "s/part": "one\n\n{{ .a.c }}\n", "s/broken": "\n{{ .gone }}",
            "./channel":
                "spec: {kubernetesVersions: [], images: [{providerID: aws, name: new, kubernetesVersion: '>=1.30.0'}, {providerID: aws, name: old}]}",
        ]
        return await bench.run(
            "toolbox template --template a.tpl --values v.yaml --snippets s/part,s/broken --name a.b \(options)"
        )
    }

    @Test(arguments: [
        ("{{ .clusterName }} {{ .a.b }}{{ .a.c }}", "--values w.yaml", "a.b 2x"),
        (
            "{{ .clusterName }} {{ kindOf .n }} {{ kindOf .s }}", "--set clusterName=c,n=1 --set-string s=1",
            "c int64 string"
        ),
        ("{{- range $i, $z := .zones -}}\n {{ $z | upper }}{{ $.a.c }}{{ end }}", "", "PxQx"),
        (#"  {{ include "part" . | indent 2 -}} |{{ (indent 1 "a\nb") | quote }}"#, "", "  one\n\n  x\n|\"a\\n b\""),
        (#"{{/* .gone }} */}}{{ ".gone }} indent" }} .gone {{ 1.5 }}"#, "", ".gone }} indent .gone 1.5"),
        (#"{{ if and (hasKey . "gone") .gone }}a{{ else }}{{ default "b" .nothing }}{{ end }}"#, "", "b"),
        (#"{{ $v := semver "1.2.3" }}{{ $v.Minor }}{{ $v.Compare $v }}{{ (dict "k" .a).k.c }}"#, "", "20x"),
        (#"{{ default "d" .gone.too }} {{ .gone }}"#, "--fail-on-missing=false", "d <no value>"),
        (#"{{ (index (list .a) 0).c }}{{ (dict "k" (dict "l" .a).l).k.b }}{{ (semver "1.2.3").Minor }}"#, "", "x12"),
        (#"{{ (semver "1.2.3").Compare (semver "1.2.3") }}{{ (dict "é" 1 "k" 2).k | add 1 }}"#, "", "03"),
        (#"{{ default "d" (index (list .a) 0).gone.too }}"#, "--fail-on-missing=false", "d"),
        (#"{{ env "TEAM" }} {{ "${TEAM}-$NONE" | expandenv }}"#, "", "a\"{{b a\"{{b-"),
        (
            #"{{ ChannelRecommendedKubernetesUpgradeVersion "1.30.1" }} {{ trunc 2 ChannelRecommendedKopsKubernetesVersion }}"#,
            "", "1.30.14 1."
        ),
        (#"{{ ChannelRecommendedImage "aws" "1.29.0" "amd64" }}"#, "--channel ./channel", "old"),
        (#"{{ ChannelRecommendedImage "aws" "1.33.0" "arm64" | contains "arm64" }}"#, "", "true"),
        ("b:   1\na: {c: 2}\n---\n# none\n---\nd: 3", "--format-yaml", "a:\n  c: 2\nb: 1\n---\nd: 3\n"),
        ("", "--config-value clusterName", "a.b\n"),
    ])
    func itRendersAsKopsDoes(template: String, options: String, expected: String) async {
        let result = await render(template, options)
        #expect(result.code == 0 && result.output == expected, "\(result.text)")
    }

    @Test(arguments: [
        ("\n{{ if\n true }}{{ .a.gone }}{{ end }}", "", "a.tpl:3: there is no value a.gone"),
        ("{{ (index (list .a) 0).gone }}", "", "a.tpl:1: there is no value gone"),
        (#"{{ upper (dict "k" .a).k.gone }}"#, "", "a.tpl:1: there is no value k.gone"),
        (#"{{ if (index .a "gone").too }}{{ end }}"#, "", "a.tpl:1: there is no value too"),
        (#"{{ include "broken" . }}"#, "", "s/broken:2: there is no value gone"),
        ("\n\n{{ bogus }}", "", "a.tpl:3: function \"bogus\" not defined"), ("\n{{ .a ) ) }}", "", "a.tpl:2: "),
        ("\n{{ .a", "", "a.tpl:2: "),
        ("\n{{ .a.c.d }}", "", "a.tpl:2: "), ("", "--values bad.yaml", "bad.yaml: "),
    ])
    func aMistakeIsNamedWithItsPlace(template: String, options: String, expected: String) async {
        let result = await render(template, options)
        #expect(
            result.code == 1 && result.output.isEmpty && result.notes.hasPrefix("error: \(expected)"),
            "\(result.text)"
        )
    }
}
