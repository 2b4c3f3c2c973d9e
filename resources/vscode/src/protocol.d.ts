// Stopline's additions to the Debug Adapter Protocol, and the messages of the diagram's page.

export interface Status {
  focus: string;
  ranks: string[];
  groups: string[];
  /** The ranks that are in the past, as in "ranks 0-2". */
  past: string;
  /** For each of them, whether its replay equals the live run. */
  verification?: Record<string, { state: string; text: string }>;
}

export interface Place {
  source?: { path: string };
  line: number;
  text: string;
}

export interface Finding {
  id: string;
  level: "error" | "warning" | "note";
  text: string;
  places: Place[];
}

export interface Question {
  title: string;
  text: string;
  acceptLabel: string;
}

export interface VerbReply {
  text: string[];
  data: Record<string, unknown>;
}

export interface Rectangle {
  x: number;
  y: number;
  width: number;
  height: number;
}

export interface CallBox extends Rectangle {
  rank: string;
  call: number;
  finished: boolean;
  text: string;
}

export interface Span {
  begin: number;
  end: number;
}

export interface DiagramRequest extends Partial<Span> {
  width: number;
  height: number;
  scale: number;
  dark: boolean;
  axis: string;
  whole: boolean;
}

export interface Diagram extends Span {
  png: string;
  width: number;
  height: number;
  plot: Rectangle;
  calls: CallBox[];
}

export type FromPage =
  | { kind: "draw"; request: DiagramRequest }
  | { kind: "stopline"; rank: string; call: number; side: string; frontier: string }
  | { kind: "verb"; verb: string };

export type ToPage =
  | { kind: "picture"; diagram: Diagram }
  | { kind: "noPicture"; reason: string }
  | { kind: "changed" }
  | { kind: "remark"; text: string };
