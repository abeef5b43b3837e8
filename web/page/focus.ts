// Keeps the keyboard's place when a new answer replaces the button that was pressed.

/** The element that the keyboard pressed last, and its ancestors. */
let trail: HTMLElement[] = [];

export function connect(): void {
  const remember = (event: MouseEvent) => {
    const isKeyboard = event.detail === 0;
    trail = isKeyboard ? event.composedPath().filter((part) => part instanceof HTMLElement) : [];
  };
  document.addEventListener('click', remember, true);
}

/** Focuses the nearest part of the page that held the pressed button, unless the reader has moved on. */
export function restore(): void {
  const [pressed, ...ancestors] = trail;
  trail = [];
  if (!pressed || pressed.isConnected || document.activeElement !== document.body) return;

  const place = ancestors.find((part) => part.checkVisibility());
  if (!place) return;
  if (!place.hasAttribute('tabindex')) place.tabIndex = -1;
  place.focus({ preventScroll: true });
}
