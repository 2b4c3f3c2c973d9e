import * as vscode from "vscode";
import type { Finding, Place } from "./protocol";
import { onEvent } from "./session";

const severities = {
  error: vscode.DiagnosticSeverity.Error,
  warning: vscode.DiagnosticSeverity.Warning,
  note: vscode.DiagnosticSeverity.Information,
};

function locate(place: Place): vscode.Location | undefined {
  const endOfLine = 10_000;
  return (
    place.source &&
    new vscode.Location(vscode.Uri.file(place.source.path), new vscode.Range(place.line - 1, 0, place.line - 1, endOfLine))
  );
}

/** A finding without a source line is listed under the program. */
function diagnose(finding: Finding, session: vscode.DebugSession): [vscode.Uri, vscode.Diagnostic[]] {
  const related = finding.places.flatMap((place) => {
    const location = locate(place);
    return location ? [new vscode.DiagnosticRelatedInformation(location, place.text)] : [];
  });
  const first = related[0]?.location;
  const diagnostic = new vscode.Diagnostic(
    first?.range ?? new vscode.Range(0, 0, 0, 0),
    finding.text,
    severities[finding.level],
  );
  diagnostic.source = "Stopline";
  diagnostic.code = finding.id;
  diagnostic.relatedInformation = related;
  const program: unknown = session.configuration.program;
  return [first?.uri ?? vscode.Uri.file(typeof program === "string" ? program : session.name), [diagnostic]];
}

/** The findings stay in the Problems panel after their session, until the next one starts. */
export function registerFindings(): vscode.ExtensionContext["subscriptions"] {
  const problems = vscode.languages.createDiagnosticCollection("stopline");
  const bySession = new Map<string, [vscode.Uri, vscode.Diagnostic[]][]>();
  const ended = new Set<string>();
  const update = () => {
    problems.clear();
    problems.set([...bySession.values()].flat());
  };
  return [
    problems,
    onEvent("findings", (body: { findings: Finding[] }, session) => {
      bySession.set(
        session.id,
        body.findings.map((finding) => diagnose(finding, session)),
      );
      update();
    }),
    vscode.debug.onDidTerminateDebugSession((session) => ended.add(session.id)),
    vscode.debug.onDidStartDebugSession((session) => {
      if (session.type === "stopline") {
        ended.forEach((id) => bySession.delete(id));
        ended.clear();
        update();
      }
    }),
  ];
}
