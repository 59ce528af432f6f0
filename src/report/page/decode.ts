/** Decodes the data embedded in a page: deflated JSON in base64. */
export async function decoded<Data>(text: string): Promise<Data> {
  const bytes = Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate-raw"));
  return await new Response(stream).json();
}
