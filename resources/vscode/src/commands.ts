import * as vscode from "vscode";
import type { Question } from "./protocol";
import { onEvent, runInConsole } from "./session";

const verbs = {
  undo: "undo",
  redo: "redo",
  rollback: "rollback",
  forward: "forward",
  go: "go",
  present: "present",
  reverseStep: "reverse-step",
  reverseFinish: "reverse-finish",
};

interface Operand {
  number: number;
  expression: string;
  value: string;
  remark: string;
}

/** The answer is a chain of lines, so the debug console is brought up for it. */
async function follow(line: string): Promise<void> {
  await vscode.commands.executeCommand("workbench.panel.repl.view.focus");
  await runInConsole(line);
}

/** The selection, or the variable at the cursor with its members and subscripts. */
function expressionInEditor(): string {
  const editor = vscode.window.activeTextEditor;
  if (!editor) {
    return "";
  }
  const path = /[A-Za-z_]\w*(?:\[[^[\]]*\]|(?:\.|->|%|::)[A-Za-z_]\w*)*/;
  const range = editor.selection.isEmpty
    ? editor.document.getWordRangeAtPosition(editor.selection.active, path)
    : editor.selection;
  return range ? editor.document.getText(range).replace(/\s+/g, " ") : "";
}

/** The Variables view passes its row, the editor's menu passes a URI, and the palette passes nothing. */
async function origin(argument?: vscode.Uri | { variable?: { evaluateName?: string } }): Promise<void> {
  const known = argument instanceof vscode.Uri ? expressionInEditor() : argument?.variable?.evaluateName;
  const expression = known?.length
    ? known
    : await vscode.window.showInputBox({ title: "Where did this value come from?", value: expressionInEditor() });
  if (expression) {
    await follow(`origin ${expression}`);
  }
}

async function operand(): Promise<void> {
  const chain = await runInConsole("chain");
  if (!chain) {
    return;
  }
  const choices = (chain.data.operands as Operand[]).map((one) => ({
    label: `${one.expression} = ${one.value}`,
    description: one.remark,
    number: one.number,
  }));
  const choice = await vscode.window.showQuickPick(choices, {
    title: choices.length > 0 ? "Operand to follow" : "The last link has no operands",
  });
  if (choice) {
    await follow(`operand ${choice.number}`);
  }
}

async function runToCursor(): Promise<void> {
  const editor = vscode.window.activeTextEditor;
  if (editor) {
    // gdb matches the file's name, wherever the program was compiled.
    const file = editor.document.uri.path.replace(/.*\//, "");
    await runInConsole(`runto "${file}:${editor.selection.active.line + 1}"`);
  }
}

async function ask(question: Question, session: vscode.DebugSession): Promise<void> {
  const options = { modal: true, detail: question.text };
  const accepted = await vscode.window.showWarningMessage(question.title, options, question.acceptLabel);
  await session.customRequest("evaluate", { context: "repl", expression: accepted ? "yes" : "no" });
}

export function registerCommands(): vscode.Disposable[] {
  return [
    ...Object.entries(verbs).map(([name, verb]) =>
      vscode.commands.registerCommand(`stopline.${name}`, () => runInConsole(verb)),
    ),
    vscode.commands.registerCommand("stopline.origin", origin),
    vscode.commands.registerCommand("stopline.operand", operand),
    vscode.commands.registerCommand("stopline.explain", () => follow("explain")),
    vscode.commands.registerCommand("stopline.firstNan", () => follow("first-nan")),
    vscode.commands.registerCommand("stopline.runToCursor", runToCursor),
    onEvent("question", (question: Question, session) => void ask(question, session)),
  ];
}
