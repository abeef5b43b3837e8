// Puts the buttons that save a chart below it.
import { saveButtons } from '../../src/report/render/save_charts.js';

export function addSaveButtons(host: ParentNode): void {
  for (const chart of host.querySelectorAll<SVGSVGElement>('svg[viewBox]:not(:is(svg, li, td) svg)')) {
    const row = saveButtons(chart);
    row.className = 'save-chart';
    // The style sheet of the page does not reach into a picture, except through parts.
    row.part.add('save-chart');
    for (const button of row.children) button.part.add('save-button');
    chart.after(row);
  }
}
