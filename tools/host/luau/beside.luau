-- Plays one case of the story with every library, as the page does.

import("../../../playground/worker/record")(hostArgument("case"))
hostEmit('{"type":"end"}')
