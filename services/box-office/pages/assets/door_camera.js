// Films QR codes: with the browser's BarcodeDetector where it knows them, else with zxing-wasm in a worker.
const PAUSE = 30; // ms between two frames
const MOST_PIXELS = 720; // of a side of the picture that is searched

// A reader takes a canvas and returns the text of a code in it, if there is one.
async function browsersReader() {
  if (!(await window.BarcodeDetector?.getSupportedFormats().catch(() => []))?.includes('qr_code')) return null;
  const detector = new BarcodeDetector({ formats: ['qr_code'] });
  return async canvas => (await detector.detect(canvas))[0]?.rawValue;
}

async function zxingReader({ link, zxing, wasm }) {
  const worker = new Worker(`${link}/reader.js`);
  const ask = (message, moved) => new Promise((resolve, reject) => {
    worker.onmessage = ({ data }) => (data.error ? reject(new Error(data.error)) : resolve(data.text));
    worker.onerror = reject;
    worker.postMessage(message, moved);
  }).catch(error => {
    worker.terminate();
    throw error;
  });
  await ask({ zxing, wasm }, []);
  return canvas => {
    const image = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
    return ask({ image }, [image.data.buffer]);
  };
}

// Calls `seen(text)` for each frame that has a code, until the returned track ends. `files` has the addresses `link`,
// `zxing` and `wasm`. Throws if there is no camera or no reader.
export async function film(video, files, seen) {
  let read = await browsersReader() ?? await zxingReader(files);
  video.srcObject = await navigator.mediaDevices.getUserMedia({ video: { facingMode: 'environment', width: { ideal: 1280 } } });
  video.hidden = false;
  await video.play();
  const [track] = video.srcObject.getVideoTracks();
  const canvas = document.createElement('canvas');
  const context = canvas.getContext('2d', { willReadFrequently: true });

  async function look() {
    const side = Math.min(video.videoWidth, video.videoHeight);
    if (side > 0 && !document.hidden) {
      canvas.width = canvas.height = Math.min(side, MOST_PIXELS);
      context.drawImage(video, (video.videoWidth - side) / 2, (video.videoHeight - side) / 2, side, side, 0, 0, canvas.width, canvas.height);
      try {
        const text = await read(canvas);
        if (text) seen(text);
      } catch { // Android without Google's services has a BarcodeDetector that always fails
        read = await zxingReader(files).catch(() => () => Promise.reject(new Error('no reader')));
      }
    }
    if (track.readyState === 'live') setTimeout(look, PAUSE);
  }
  look();
  return track;
}
