// usage: node official_client.mjs legacy|auto STOPLINE JOB...
import { Client } from "@modelcontextprotocol/client";
import { StdioClientTransport } from "@modelcontextprotocol/client/stdio";

const [mode, command, ...job] = process.argv.slice(2);
const client = new Client({ name: "test", version: "1" }, { versionNegotiation: { mode } });
await client.connect(new StdioClientTransport({ command, args: ["mcp"], env: process.env }));
const call = async (name, given) => (await client.callTool({ name, arguments: given })).content[0].text;

await call("start", { job });
console.log(JSON.stringify({
  revision: client.getNegotiatedProtocolVersion(),
  tools: (await client.listTools()).tools.length,
  origin: await call("origin", { expression: "slot", rank: 1 }),
  unknown: await call("guess", {}).catch((error) => error.code),
}));
await client.close();
