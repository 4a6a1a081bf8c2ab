import {page} from './load';
import {Report} from './report';

const data = page();
if (data) void new Report(data.sets).start();
