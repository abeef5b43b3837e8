import { defineConfig } from 'vite';

export default defineConfig({
  // The page works in any folder of any server.
  base: './',
  // The example plan, the recordings and the script that saves charts are outside this folder.
  server: { fs: { allow: ['.', '../scenarios/plans', '../traces', '../src/report/render'] } },
  build: { target: 'es2022', modulePreload: false, reportCompressedSize: false },
});
