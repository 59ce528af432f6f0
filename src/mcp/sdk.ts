/** The parts of the MCP SDK that the server uses. They are bundled separately, so that no other command loads them. */

export { ProtocolError, ProtocolErrorCode, Server } from "@modelcontextprotocol/server";
export { StdioServerTransport, serveStdio } from "@modelcontextprotocol/server/stdio";
