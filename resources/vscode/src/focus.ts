import * as vscode from "vscode";
import type { Status } from "./protocol";
import { activeSession, onEvent, runInConsole } from "./session";

async function chooseFocus(status: Status | undefined): Promise<void> {
  const choices = [
    { label: "All ranks", ranks: "all" },
    { label: "A list of ranks…", ranks: undefined },
    ...(status?.groups ?? []).map((group) => ({ label: `Group ${group}`, ranks: group })),
    ...(status?.ranks ?? []).map((rank) => ({ label: `Rank ${rank}`, ranks: rank })),
  ];
  const choice = await vscode.window.showQuickPick(choices, { title: "Ranks that continue, step and pause" });
  const ranks = choice && (choice.ranks ?? (await vscode.window.showInputBox({ title: "Ranks", placeHolder: "0-3,7" })));
  if (ranks) {
    await runInConsole(`focus ${ranks}`);
  }
}

/** The focus in the status bar, and a warning while ranks are in the past. */
export function registerFocus(): vscode.ExtensionContext["subscriptions"] {
  const statuses = new Map<string, Status>();
  const current = () => statuses.get(activeSession()?.id ?? "");
  const focus = vscode.window.createStatusBarItem("focus", vscode.StatusBarAlignment.Left, 2);
  focus.name = "Stopline focus";
  focus.command = "stopline.focus";
  focus.tooltip = "The ranks that continue, step and pause. Click to choose others.";
  const past = vscode.window.createStatusBarItem("past", vscode.StatusBarAlignment.Left, 1);
  past.name = "Stopline ranks in the past";
  past.command = "stopline.present";
  past.backgroundColor = new vscode.ThemeColor("statusBarItem.warningBackground");

  const update = () => {
    const status = current();
    focus.text = `$(target) Focus: ${status?.focus ?? ""}`;
    const verdicts = Object.entries(status?.verification ?? {});
    const differs = verdicts.some(([, verdict]) => verdict.state === "differs");
    const lines = verdicts.map(([rank, verdict]) => `Rank ${rank} ${verdict.text}.`);
    past.text = `$(history) In the past: ${status?.past ?? ""}${differs ? " (differs)" : ""}`;
    past.tooltip = [...lines.slice(0, 8), "Click to return to the present."].join("\n");
    focus[status ? "show" : "hide"]();
    past[status?.past ? "show" : "hide"]();
  };
  return [
    focus,
    past,
    onEvent("status", (status: Status, session) => {
      statuses.set(session.id, status);
      update();
    }),
    vscode.debug.onDidChangeActiveDebugSession(update),
    vscode.debug.onDidTerminateDebugSession((session) => {
      statuses.delete(session.id);
      update();
    }),
    vscode.commands.registerCommand("stopline.focus", () => chooseFocus(current())),
  ];
}
